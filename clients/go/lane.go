// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"rollcall.example/rollcall/internal/clock"
)

const (
	callsMax = 256
	// requestBytesMax leaves room in 64 KiB for what stands beside the calls.
	requestBytesMax = 60_000
	// bellDelay spares the bell for a lock that is free and soon released.
	bellDelay = 100 * time.Millisecond
)

// lane sends the calls of many holds over one connection. Calls that arrive while a request is
// open share the next one.
type lane struct {
	session *session
	pool    pool

	mu        sync.Mutex
	queue     []*hold
	isRunning bool
}

type batch struct {
	agent *agent
	sent  clock.Moment
	holds []*hold
	calls []call
	texts []json.RawMessage
	// wantsWitness is also set if this agent cannot be one.
	wantsWitness bool
}

func (l *lane) enqueue(h *hold) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(l.queue, h)
	if !l.isRunning {
		l.isRunning = true
		go l.run()
	}
}

func (l *lane) run() {
	var left []*hold
	for {
		l.mu.Lock()
		count := min(len(l.queue), callsMax-len(left))
		holds := slices.Concat(left, l.queue[:count])
		clear(l.queue[:count])
		l.queue = l.queue[count:]
		l.isRunning = len(holds) > 0 && l.session.ctx.Err() == nil
		isRunning := l.isRunning
		l.mu.Unlock()
		if !isRunning {
			return
		}
		var b batch
		if b, left = l.collect(holds); len(b.calls) > 0 {
			l.send(b)
		}
	}
}

// collect leaves the holds that do not fit, or that have just failed at the batch's agent.
func (l *lane) collect(holds []*hold) (b batch, left []*hold) {
	b.agent, _ = l.session.agents.pick(holds[0].tried())
	b.sent = clock.Now()
	size := 0
	for i, h := range holds {
		if h.tried().has(b.agent) {
			left = append(left, h)
			continue
		}
		c, ok := h.takeCall(l.pool)
		if !ok {
			continue
		}
		wantsWitness := h.state.terms.wantsWitness && !c.End
		c.Watch = wantsWitness && l.session.witness.isAt(b.agent)
		text := encode(c)
		if size += len(text) + 1; size > requestBytesMax && len(b.calls) > 0 {
			return b, append(left, holds[i:]...)
		}
		b.holds, b.calls, b.texts = append(b.holds, h), append(b.calls, c), append(b.texts, text)
		b.wantsWitness = b.wantsWitness || wantsWitness
	}
	return b, left
}

func (l *lane) send(b batch) {
	answers, failed := l.exchange(b)
	failures := make([]*failure, len(b.calls))
	for i := range failures {
		if failures[i] = failed; failed == nil && answers[i].Error != nil {
			status := answers[i].Status
			failures[i] = b.agent.failureOf(status, *answers[i].Error)
			failures[i].isFinal = status == http.StatusBadRequest || status == http.StatusConflict
		}
	}
	if slices.ContainsFunc(failures, func(f *failure) bool { return f != nil && !f.isFinal }) {
		l.session.agents.leave(b.agent)
	}
	if slices.ContainsFunc(failures, (*failure).lacksMajority) {
		b.agent.reconnect(l.pool)
	}
	for i, h := range b.holds {
		if failures[i] != nil {
			h.onFailure(b.calls[i], failures[i], b.sent)
			continue
		}
		member := b.calls[i].Member
		switch {
		case b.calls[i].End:
		case member == nil || member.Shards > 0 || len(answers[i].Grants) == 0:
			l.session.feed.open()
		default:
			time.AfterFunc(bellDelay, func() {
				if !h.isEnding() {
					l.session.feed.open()
				}
			})
		}
		h.onAnswer(b.calls[i], answers[i], b.sent)
	}
}

func (l *lane) exchange(b batch) ([]answer, *failure) {
	timeout, bell := l.session.timeout(), l.session.feed.bellAt(b.agent)
	witnessID := l.session.witness.idAt(b.agent)
	body := encode(struct {
		Witness string            `json:"witness,omitempty"`
		Bell    string            `json:"bell,omitempty"`
		Calls   []json.RawMessage `json:"calls"`
	}{witnessID, bell, b.texts})
	var reply struct {
		Answers     []answer
		Offer       *witnessOffer
		UnknownBell bool `json:"unknown_bell"`
	}
	failed := b.agent.ask(l.session.ctx, request{pool: l.pool, method: http.MethodPost,
		path: "/v1/leases?timeout=" + durationText(timeout), body: body, timeout: timeout * 9 / 8},
		func(data []byte) bool {
			return json.Unmarshal(data, &reply) == nil && len(reply.Answers) == len(b.calls) &&
				!slices.ContainsFunc(reply.Answers, func(a answer) bool { return !a.isWellFormed() })
		})
	if failed != nil && failed.code == "invalid-value" {
		return nil, b.agent.tooOld("0.4.0")
	}
	if reply.UnknownBell {
		l.session.feed.onUnknown(bell)
	}
	isRenewal := func(a answer) bool { return a.Ticket != "" }
	if failed == nil && b.wantsWitness && slices.ContainsFunc(reply.Answers, isRenewal) {
		l.session.witness.onReply(b.agent, witnessID, reply.Offer)
	}
	return reply.Answers, failed
}
