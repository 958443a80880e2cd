// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"runtime/debug"
	"sync"
	"time"
)

// A shard whose work has ended by itself is started again after a pause that doubles between these.
const (
	shardPauseMin = 100 * time.Millisecond
	shardPauseMax = 30 * time.Second
)

// Shards makes this process a worker of the group. It runs the work on a new goroutine for each
// of the count shards that the process owns. All workers must give the same count, at most 4,096.
//
// A shard is released when its work returns. If it comes back, the work runs again after a pause.
// An error or a panic of the work is logged, and affects no other shard.
//
// Shards returns when the context is done or the agents refuse it, and only after all its work.
func (c *Client) Shards(ctx context.Context, group string, count int, work Work,
	options ...Option) error {
	if count < 1 {
		return newError(ErrInvalid, "found %d shards; allowed: 1 to 4096", count)
	}
	t, err := newTerms(terms{group: group, member: memberTerms{Shards: count}}, options)
	if err != nil {
		return err
	}
	ctx, done := c.beginJob(ctx)
	defer done()
	w := &worker{group: group, work: work, log: c.log}
	return c.repeatHolds(ctx, t, func(h *hold) bool {
		var reportLoss sync.Once
		for lease := h.next(); lease != nil; lease = h.next() {
			go func() {
				defer h.release(lease)
				w.run(lease)
				if loss := lease.Check(); loss != nil {
					reportLoss.Do(func() {
						c.log.warn("this worker has lost shards", "group", group, "error", loss)
					})
				}
			}()
		}
		return false
	})
}

type worker struct {
	group  string
	work   Work
	log    *logger
	pauses sync.Map // of shardPause, by shard
}

type shardPause struct {
	length time.Duration
	end    time.Time
}

func (w *worker) run(lease *Lease) {
	known, _ := w.pauses.Load(lease.Shard())
	pause, _ := known.(shardPause)
	if !sleep(lease.ctx, time.Until(pause.end)) {
		return
	}
	began := time.Now()
	defer func() { // also after runtime.Goexit
		if time.Since(began) > shardPauseMax {
			pause.length = 0
		}
		if lease.ctx.Err() == nil {
			length := min(max(2*pause.length, shardPauseMin), shardPauseMax)
			w.pauses.Store(lease.Shard(), shardPause{length, time.Now().Add(length)})
		}
	}()
	err := w.call(lease)
	isStop := lease.ctx.Err() != nil && (errors.Is(err, lease.ctx.Err()) ||
		errors.Is(err, context.Cause(lease.ctx)) || errors.Is(err, ErrLost))
	if err != nil && !isStop {
		w.log.warn("the work on a shard has failed",
			"group", w.group, "shard", lease.Shard(), "error", err)
	}
}

func (w *worker) call(lease *Lease) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("panic: %v\n%s", value, debug.Stack())
		}
	}()
	return w.work(lease.ctx, lease)
}

// ShardOf returns the shard that a key belongs to. Every rollcall client gives the same answer.
// It panics if count is not positive.
func ShardOf(key string, count int) int {
	if count < 1 {
		panic("rollcall: ShardOf needs a count of 1 or more")
	}
	hash := fnv.New64a()
	hash.Write([]byte(key))
	value := hash.Sum64()
	value = (value ^ value>>30) * 0xbf58476d1ce4e5b9
	value = (value ^ value>>27) * 0x94d049bb133111eb
	return int((value ^ value>>31) % uint64(count))
}
