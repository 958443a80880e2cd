// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"encoding/json"
	"net/http"
	"time"
	"unicode/utf8"
)

// metaTimeout is how long one agent may take to commit a change of the meta.
const metaTimeout = 3 * time.Second

// SetMeta replaces the meta that others see, and waits until that is committed. For a shard, that
// is the meta of its worker. A later turn begins with that of [WithMeta] again.
//
// It returns [ErrLost] if the lease is over, and [ErrTooOld] unless all agents have 0.5.0. After
// [ErrUnavailable] or the end of the context, the change may still take effect.
func (l *Lease) SetMeta(ctx context.Context, meta map[string]string) error {
	h := l.hold
	body, err := metaRequest(h, meta)
	if err != nil {
		return err
	}
	err = retry(ctx, len(h.session.agents.all), func(tried attempts) *failure {
		if l.Check() != nil {
			return nil
		}
		// Renewals choose the client's agent, so that a refused change cannot disturb them.
		failed := h.session.agents.peek(tried).setMeta(ctx, body)
		if failed != nil && failed.code == "unknown-member" {
			h.onGone(failed.message)
		}
		return failed
	})
	if loss := l.Check(); loss != nil {
		return loss
	}
	return err
}

func metaRequest(h *hold, meta map[string]string) ([]byte, error) {
	for key, value := range meta {
		if !utf8.ValidString(key) || !utf8.ValidString(value) {
			return nil, newError(ErrInvalid, "found the meta %.200q: %.200q; allowed: UTF-8", key, value)
		}
	}
	if meta == nil {
		meta = map[string]string{}
	}
	type metaCall struct {
		call
		Meta map[string]string `json:"meta"`
	}
	named := call{Action: "set_meta", Group: h.state.terms.group, ID: h.state.id, Ticket: h.ticket()}
	body := encode(map[string][]metaCall{"calls": {{named, meta}}})
	if len(body) > requestBytesMax {
		return nil, newError(ErrInvalid, "the meta has %d bytes, which do not fit into a request",
			len(body))
	}
	return body, nil
}

// setMeta makes one attempt. Its failure is final unless the agent has certainly done nothing,
// because a late change could overtake a later one.
func (a *agent) setMeta(ctx context.Context, body []byte) *failure {
	var reply struct {
		Answers []struct {
			Position *struct{}
			Status   int
			Error    *errorDetail
		}
	}
	failed := a.ask(ctx, request{pool: otherPool, method: http.MethodPost, body: body,
		path: "/v1/leases?timeout=" + durationText(metaTimeout), timeout: metaTimeout * 9 / 8},
		func(data []byte) bool {
			return json.Unmarshal(data, &reply) == nil && len(reply.Answers) == 1 &&
				(reply.Answers[0].Position != nil || reply.Answers[0].Error != nil)
		})
	switch {
	case failed == nil && reply.Answers[0].Error == nil:
		return nil
	case failed == nil:
		failed = a.failureOf(reply.Answers[0].Status, *reply.Answers[0].Error)
	case failed.code == "invalid-value":
		failed = a.tooOld("0.5.0")
	}
	if failed.lacksMajority() {
		a.reconnect(otherPool)
	}
	if failed.isUnsent || failed.kind == ErrDenied || failed.code == "no-quorum" ||
		failed.code == "overloaded" {
		return failed
	}
	if failed.kind == ErrUnavailable {
		failed.message += "; the meta may still change"
	}
	failed.isFinal, failed.isRefusal = true, true
	return failed
}
