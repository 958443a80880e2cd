// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"maps"
	"os"
	"sync/atomic"
	"time"

	"rollcall.example/rollcall/internal/clock"
)

const (
	defaultTTL = 10 * time.Second
	// never is later than any reading of the monotonic clock.
	never = time.Duration(1 << 62)
)

// Option changes the terms of a lock, an election or a worker.
type Option func(*terms)

// WithTTL sets how long a lease lasts without a renewal, and so how long the successor of a
// silent process waits. It is 1 s to 24 h, and 10 s by default.
func WithTTL(ttl time.Duration) Option {
	return func(t *terms) { t.ttl = ttl }
}

// WithLimit lets this many work at once, which makes a lock a semaphore. All processes must give
// the same limit.
func WithLimit(limit int) Option {
	return func(t *terms) { t.member.Limit = &limit }
}

// WithWait makes [Client.TryLock] wait this long for its turn. It does not limit the work.
func WithWait(wait time.Duration) Option {
	return func(t *terms) { t.wait = &wait }
}

// WithAddress tells those who watch the leader or the shards where to reach this process.
func WithAddress(address string) Option {
	return func(t *terms) { t.member.Address = address }
}

// WithMeta adds labels that those who watch the leader or the shards can see.
func WithMeta(meta map[string]string) Option {
	return func(t *terms) { t.member.Meta = maps.Clone(meta) }
}

// WithBalanceAfter sets how long shards stay where they are after a worker has joined or left.
// The default is 10 s.
func WithBalanceAfter(d time.Duration) Option {
	return func(t *terms) { t.member.BalanceAfter = durationText(d) }
}

// WithHandOverTime sets how long a shard's work may take to return once it is asked to. A worker
// that takes longer loses all its shards. The default is 30 s.
func WithHandOverTime(d time.Duration) Option {
	return func(t *terms) { t.member.HandOverTime = durationText(d) }
}

// WithEndsWithProcess says that no work goes on after this process has died, neither in a child
// nor in a database. The first agent, if it is on this Linux host, then ends the lease as soon as
// the process dies. The default is true only in process 1 of a container, whose children die with it.
func WithEndsWithProcess(ends bool) Option {
	return func(t *terms) { t.wantsWitness = ends }
}

// terms are what all holds of one call have in common.
type terms struct {
	group  string
	ttl    time.Duration
	member memberTerms
	wait   *time.Duration
	// wantsWitness is the option WithEndsWithProcess.
	wantsWitness bool
	// giveUpAt is the monotonic time from which an attempt without a grant is the last.
	giveUpAt time.Duration
	// wasAccepted means that an agent has given one of the holds a ticket.
	wasAccepted *atomic.Bool
}

type memberTerms struct {
	TTL          string            `json:"ttl"`
	Limit        *int              `json:"limit,omitempty"`
	Shards       int               `json:"shards,omitempty"`
	BalanceAfter string            `json:"balance_after,omitempty"`
	HandOverTime string            `json:"hand_over_time,omitempty"`
	Address      string            `json:"address,omitempty"`
	Meta         map[string]string `json:"meta,omitempty"`
}

// newTerms checks what could disturb the client's other holds. The agent checks the rest.
func newTerms(t terms, options []Option) (*terms, error) {
	if err := checkGroupName(t.group); err != nil {
		return nil, err
	}
	isTry := t.wait != nil
	t.ttl, t.giveUpAt, t.wasAccepted = defaultTTL, never, new(atomic.Bool)
	t.wantsWitness = os.Getpid() == 1
	for _, option := range options {
		option(&t)
	}
	t.member.TTL = durationText(t.ttl)
	if isTry {
		t.giveUpAt = clock.Now().Monotonic + min(*t.wait, never)
	}
	switch size := len(encode(call{Group: t.group, Member: &t.member})); {
	case t.wait != nil && !isTry:
		return nil, newError(ErrInvalid, "only TryLock takes the option WithWait")
	case t.member.Limit != nil && *t.member.Limit < 1:
		return nil, newError(ErrInvalid, "found the limit %d; allowed: 1 or more", *t.member.Limit)
	case size > requestBytesMax:
		return nil, newError(ErrInvalid, "the name, address and meta have %d bytes, "+
			"which do not fit into a request", size)
	}
	return &t, checkTTL(t.ttl)
}

func checkTTL(ttl time.Duration) error {
	if ttl < time.Second || ttl > 24*time.Hour {
		return newError(ErrInvalid, "found the ttl %v; allowed: 1s to 24h", ttl)
	}
	return nil
}
