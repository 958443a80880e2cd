// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"os"
	"regexp"
	"sync"
	"time"

	"rollcall.example/rollcall/internal/clock"
)

const (
	// deadlineCheckInterval is needed because timers may stop while the host sleeps.
	deadlineCheckInterval = time.Second
	// endTimeout is how long a caller waits for its end. After that it goes on in the background.
	endTimeout = time.Second
)

// hold is one attempt to work in a group, from its join to its end. It connects a holdState with
// the clock, the session and the goroutine that runs the work.
type hold struct {
	session *session
	done    chan struct{}

	mu    sync.Mutex
	state holdState
	timer *time.Timer
	// isCalling means that the hold is in a lane's queue, or has a call open.
	isCalling, isDone bool
	granted           []*Lease
	changed           sync.Cond
}

// idPrefix tells an operator which process has a lease.
var idPrefix = sync.OnceValue(func() string {
	name, _ := os.Hostname()
	host := regexp.MustCompile(`[A-Za-z0-9][\w-]{0,62}`).FindString(name)
	return fmt.Sprintf("%s-%d-", cmp.Or(host, "host"), os.Getpid())
})

func newHold(s *session, t *terms) (*hold, error) {
	var random [12]byte
	if _, err := rand.Read(random[:]); err != nil {
		return nil, err
	}
	h := &hold{session: s, done: make(chan struct{})}
	h.changed.L = &h.mu
	h.state = holdState{terms: t, id: idPrefix() + hex.EncodeToString(random[:]),
		agentCount: len(s.agents.all),
		grants:     map[int]grant{}, taken: map[int]int64{}, running: map[int]*Lease{}}
	return h, nil
}

// run joins the group and calls use, which takes the leases with next and releases each. It then
// gives the end a moment to be confirmed, also if use panics.
func (h *hold) run(ctx context.Context, use func(*hold) bool) bool {
	h.state.newLease = func(g grant) *Lease {
		lease := &Lease{hold: h, grant: g}
		var inner context.Context
		inner, lease.stop = context.WithCancelCause(ctx)
		lease.ctx = leaseContext{inner, lease}
		h.granted = append(h.granted, lease)
		return lease
	}
	h.timer = time.AfterFunc(never, func() { h.change(func(clock.Moment) {}) })
	h.session.add(h)
	h.ring()
	defer h.awaitEnd()
	defer context.AfterFunc(ctx, func() { h.change(h.state.stop) })()
	return use(h)
}

// next waits for a new lease. It returns nil once all are released and no further one will come.
func (h *hold) next() *Lease {
	h.mu.Lock()
	defer h.mu.Unlock()
	for len(h.granted) == 0 {
		if h.state.isEnding {
			return nil
		}
		h.changed.Wait()
	}
	lease := h.granted[0]
	h.granted = h.granted[1:]
	return lease
}

// release returns why the lease had been lost before, or nil.
func (h *hold) release(lease *Lease) (loss error) {
	h.change(func(now clock.Moment) {
		loss = lease.loss
		h.state.release(lease, now)
	})
	return loss
}

func (h *hold) awaitEnd() {
	timer := time.NewTimer(endTimeout)
	defer timer.Stop()
	select {
	case <-h.done:
	case <-timer.C:
	}
}

// outcome returns the holdState's fields of these names. Each may be nil.
func (h *hold) outcome() (verdict, obstacle *detailedError) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state.verdict, h.state.obstacle
}

func (h *hold) lossAtEnd() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state.lossAtEnd
}

func (h *hold) ticket() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state.ticket
}

// onGone takes the news that the cluster has ended the hold, from a call that is not its own.
func (h *hold) onGone(message string) {
	h.change(func(clock.Moment) {
		if h.state.loss == nil {
			h.state.lose(h.state.endedError(message))
		}
	})
}

func (h *hold) ring() {
	h.change(func(clock.Moment) { h.state.hasNews = true })
}

func (h *hold) tried() attempts {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state.tried
}

// takeCall returns false if the hold no longer has a call for this pool's lane.
func (h *hold) takeCall(p pool) (c call, ok bool) {
	h.change(func(clock.Moment) {
		if ok = !h.state.isSilent() && !h.state.isDone() && h.state.pool() == p; ok {
			c = h.state.nextCall()
		}
		h.isCalling = ok
	})
	return c, ok
}

func (h *hold) isEnding() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state.isEnding
}

func (h *hold) onAnswer(c call, a answer, sent clock.Moment) {
	if leader := h.session.find(a.Leader); leader != nil {
		a.isLeaderLeaving = leader.isEnding()
	}
	h.change(func(now clock.Moment) {
		h.isCalling = false
		h.state.onAnswer(c, a, sent, now)
	})
}

func (h *hold) onFailure(c call, f *failure, sent clock.Moment) {
	h.change(func(now clock.Moment) {
		h.isCalling = false
		if err := h.state.onFailure(c, f, sent, now); err != nil {
			h.session.log.warnRarely("no agent grants or renews leases; still trying", err,
				"group", c.Group)
		}
	})
}

// change applies a change to the state, and then does what is due.
func (h *hold) change(apply func(now clock.Moment)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isDone {
		return
	}
	now, state := clock.Now(), &h.state
	state.checkDeadline(now)
	apply(now)
	state.advance(now)
	if len(h.granted) > 0 || state.isEnding {
		h.changed.Signal()
	}

	delay := never
	switch {
	case h.isCalling || state.isSilent():
	case state.isDone():
		h.isDone = true
		h.session.remove(h)
		close(h.done)
	case state.nextCallAt() <= now.Monotonic:
		h.isCalling = true
		h.session.lanes[state.pool()].enqueue(h)
	default:
		delay = state.nextCallAt() - now.Monotonic
	}
	if len(state.running) > 0 {
		delay = min(delay, deadlineCheckInterval)
	}
	if len(state.running) > 0 && state.loss == nil {
		delay = min(delay, now.Until(state.deadline))
	}
	if lease := state.overdueWork(now); lease != nil {
		h.session.log.warnRarely("still waiting for work that was told to stop", nil,
			"group", state.terms.group, "shard", lease.Shard())
	}
	if delay == never || h.session.ctx.Err() != nil {
		h.timer.Stop()
	} else {
		h.timer.Reset(delay)
	}
}
