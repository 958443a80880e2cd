// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Lock waits for the lock, runs the work once on the calling goroutine, and releases the lock.
// With [WithLimit] it is a semaphore. It is not reentrant.
//
// It returns the work's error, joined with [ErrLost] if the lease did not outlast the work. If
// the context's deadline passes while it waits, the error is also [ErrHeld] or [ErrUnavailable].
func (c *Client) Lock(ctx context.Context, name string, work Work, options ...Option) error {
	return c.lock(ctx, terms{group: name}, work, options)
}

// TryLock is like [Client.Lock], but waits only as long as [WithWait] says, by default not at
// all. It returns [ErrHeld] if others hold the lock, and [ErrUnavailable] if it could not ask.
func (c *Client) TryLock(ctx context.Context, name string, work Work, options ...Option) error {
	return c.lock(ctx, terms{group: name, wait: new(time.Duration)}, work, options)
}

func (c *Client) lock(ctx context.Context, base terms, work Work, options []Option) error {
	t, err := newTerms(base, options)
	if err != nil {
		return err
	}
	ctx, done := c.beginJob(ctx)
	defer done()
	loss, err := c.takeTurn(ctx, t, work)
	if loss == nil || errors.Is(err, loss) {
		return err
	}
	return errors.Join(loss, err)
}

// Lead waits until this process leads the group, and runs the work on the calling goroutine.
// If the lease is lost, it logs that, waits for another turn, and runs the work again.
//
// It returns the work's result once the work returns while it still leads, or the context's error
// once that is done.
func (c *Client) Lead(ctx context.Context, group string, work Work, options ...Option) error {
	t, err := newTerms(terms{group: group}, options)
	if err != nil {
		return err
	}
	ctx, done := c.beginJob(ctx)
	defer done()
	for {
		began := time.Now()
		loss, err := c.takeTurn(ctx, t, work)
		if loss == nil {
			if ctx.Err() != nil && (err == nil || errors.Is(err, context.Canceled)) {
				return stopError(ctx)
			}
			return err
		}
		c.log.warn("this process no longer leads", "group", group, "error", withFailure(loss, err))
		sleep(ctx, retryInterval-time.Since(began))
	}
}

// withFailure adds the work's error, unless that only says that the work was stopped.
func withFailure(loss, err error) error {
	if err == nil || errors.Is(err, loss) || errors.Is(err, context.Canceled) {
		return loss
	}
	return errors.Join(loss, err)
}

// takeTurn joins until the work has run once. It returns why the lease was lost, if it was, and
// the error of the work or of the wait.
func (c *Client) takeTurn(ctx context.Context, t *terms, work Work) (loss, err error) {
	var last *hold
	waitErr := c.repeatHolds(ctx, t, func(h *hold) (hasWorked bool) {
		last = h
		if lease := h.next(); lease != nil {
			defer func() { loss = h.release(lease) }()
			if hasWorked = lease.ctx.Err() == nil; hasWorked {
				err = work(lease.ctx, lease)
			}
		}
		return hasWorked
	})
	if waitErr != nil {
		return nil, waitErr
	}
	if loss == nil {
		loss = last.lossAtEnd()
	}
	return loss, err
}

// repeatHolds gives one hold after another to use, until that returns true, a hold is refused or
// the context is done. use must release every lease.
func (c *Client) repeatHolds(ctx context.Context, t *terms, use func(*hold) bool) error {
	var obstacle *detailedError
	for ctx.Err() == nil {
		began := time.Now()
		h, err := newHold(c.session, t)
		if err != nil {
			return err
		}
		if h.run(ctx, use) {
			return nil
		}
		var verdict *detailedError
		if verdict, obstacle = h.outcome(); verdict != nil {
			return verdict
		}
		sleep(ctx, retryInterval-time.Since(began))
	}
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) || t.member.Shards > 0 {
		return stopError(ctx)
	}
	if obstacle == nil || obstacle.kind != ErrHeld {
		why := "no agent has answered in time"
		if obstacle != nil {
			why = obstacle.message
		}
		obstacle = newError(ErrUnavailable, "%s", why)
	}
	return fmt.Errorf("%w: %w", obstacle, ctx.Err())
}
