// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"

	"rollcall.example/rollcall/internal/clock"
)

// Work is what a process does while it has a lease. The lease is released when it returns, so it
// must wait for any goroutine that works for it.
//
// Its context is cancelled when it should return. [context.Cause] then says why: [ErrLost],
// [ErrAsked], [ErrClosed], or the cause of the caller's context.
type Work func(ctx context.Context, lease *Lease) error

// Lease is the right to work: one turn of a leader, one acquisition of a lock, or one shard.
type Lease struct {
	hold  *hold
	grant grant
	ctx   context.Context
	stop  context.CancelCauseFunc
	loss  error // guarded by the hold's mutex
}

// Token returns the fencing token, which grows with each new holder. Send it with every write,
// so that your storage can refuse a former holder. It stays below 2^53.
func (l *Lease) Token() int64 { return l.grant.Token }

// Shard returns the number of the shard, which is 0 for a leader or a lock.
func (l *Lease) Shard() int { return l.grant.Shard }

// Check returns [ErrLost] once another process may be doing this work. Call it before each step.
// It reads the clock, so it is also right just after a pause, and it makes no request.
func (l *Lease) Check() error {
	l.hold.mu.Lock()
	defer l.hold.mu.Unlock()
	l.hold.state.checkDeadline(clock.Now())
	return l.loss
}

// Watched says whether the agent would end the lease at once if this process died now. That
// begins a moment after the first lease; see [WithEndsWithProcess].
func (l *Lease) Watched() bool {
	l.hold.mu.Lock()
	defer l.hold.mu.Unlock()
	return l.loss == nil && l.hold.state.isWatched
}

// lose keeps the first reason.
func (l *Lease) lose(reason error) {
	if l.loss == nil {
		l.loss = reason
		l.stop(reason)
	}
}

// leaseContext does not wait for a timer to notice that its lease has run out.
type leaseContext struct {
	context.Context
	lease *Lease
}

func (c leaseContext) Done() <-chan struct{} {
	_ = c.lease.Check()
	return c.Context.Done()
}

func (c leaseContext) Err() error {
	_ = c.lease.Check()
	return c.Context.Err()
}
