// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"
)

// session has the holds of a client, and the lanes, the feed and the witness that they share.
type session struct {
	agents  *agents
	log     *logger
	lanes   [renewalPool + 1]*lane
	feed    *feed
	witness *witness
	// ctx is cancelled when the client has given up its last releases.
	ctx    context.Context
	cancel context.CancelFunc

	mu    sync.Mutex
	holds map[string]*hold
	// ttls counts the holds by their ttl.
	ttls map[time.Duration]int
}

func newSession(agents *agents, log *logger) *session {
	s := &session{agents: agents, log: log, holds: map[string]*hold{}, ttls: map[time.Duration]int{}}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	for i := range s.lanes {
		s.lanes[i] = &lane{session: s, pool: pool(i)}
	}
	s.feed = &feed{session: s, watches: map[int64]*watch{}}
	s.witness = &witness{session: s, first: agents.all[0], pause: witnessPauseMin}
	return s
}

func (s *session) add(h *hold) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holds[h.state.id] = h
	s.ttls[min(h.state.terms.ttl, defaultTTL)]++
}

func (s *session) remove(h *hold) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.holds, h.state.id)
	ttl := min(h.state.terms.ttl, defaultTTL)
	if s.ttls[ttl]--; s.ttls[ttl] == 0 {
		delete(s.ttls, ttl)
	}
}

// timeout leaves the time to try every agent within the shortest lease.
func (s *session) timeout() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	shortest := defaultTTL
	for ttl := range s.ttls {
		shortest = min(shortest, ttl)
	}
	return max(shortest/time.Duration(max(4, 2*len(s.agents.all))), 100*time.Millisecond)
}

func (s *session) hasHolds() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.holds) > 0
}

func (s *session) allHolds() []*hold {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.holds))
}

// find may return nil.
func (s *session) find(id string) *hold {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.holds[id]
}

// close waits for the ends of all holds, whose work must have returned.
func (s *session) close(timeout time.Duration) {
	defer s.cancel()
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	for _, h := range s.allHolds() {
		select {
		case <-h.done:
		case <-ctx.Done():
			s.log.warn("no agent has confirmed a release, so the successor may wait for the ttl",
				"group", h.state.terms.group)
			return
		}
	}
}
