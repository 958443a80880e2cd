// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"slices"
	"time"

	"rollcall.example/rollcall/internal/clock"
)

const (
	// releasedMax is how many grants fit into one call.
	releasedMax = 1000
	// stopWarningAfter is how long work may take to return before the user is told.
	stopWarningAfter = 10 * time.Second
)

type grant struct {
	Shard int   `json:"shard"`
	Token int64 `json:"token"`
	Asked bool  `json:"asked,omitempty"`
}

type call struct {
	Action   string       `json:"action"`
	Group    string       `json:"group"`
	ID       string       `json:"id"`
	Member   *memberTerms `json:"member,omitempty"`
	Ticket   string       `json:"ticket,omitempty"`
	Released []grant      `json:"released,omitempty"`
	Drain    bool         `json:"drain,omitempty"`
	End      bool         `json:"end,omitempty"`
	Lapsed   bool         `json:"lapsed,omitempty"`
	Watch    bool         `json:"watch,omitempty"`
}

type answer struct {
	Ticket  string
	ValidMs int64 `json:"valid_ms"`
	AgainMs int64 `json:"again_ms"`
	Watched bool
	Grants  []grant
	Leader  string
	Ended   *struct{ Reason, Message string }
	Status  int
	Error   *errorDetail
	// isLeaderLeaving means that the leader is a hold of this client whose work has returned.
	isLeaderLeaving bool
}

func (a answer) isWellFormed() bool {
	return a.Error != nil || a.Ended != nil || (a.Ticket != "" && a.AgainMs > 0 && a.Grants != nil)
}

// holdState keeps the five rules of docs/holds.md, to which the numbers in comments refer. It
// reads no clock and makes no request.
type holdState struct {
	terms      *terms
	id         string
	agentCount int
	newLease   func(grant) *Lease

	ticket   string
	deadline clock.Moment
	// The next call is due at the monotonic time due, or at notBefore if hasNews is set.
	due, notBefore time.Duration
	hasNews        bool
	tried          attempts
	mayHaveJoined  bool
	isWatched      bool

	// By shard: the latest answer's grants, the last token that was started or declined, and the
	// work that has not returned.
	grants   map[int]grant
	taken    map[int]int64
	running  map[int]*Lease
	released []grant

	isStopping bool
	// loss is set once the hold is over.
	loss       error
	hasExpired bool
	// isEnding means that all work has returned, and isFinished that no further call is needed.
	isEnding, isFinished bool
	endingSince          time.Duration
	// mayHaveEnded means that an end has failed, but may have taken effect.
	mayHaveEnded bool
	// lossAtEnd is set if the end has found that the lease was gone.
	lossAtEnd error
	// activeAt is the last time at which the hold was neither stopping nor over.
	activeAt time.Duration
	// obstacle says why the latest call has brought no grant, and verdict why the caller gives up.
	obstacle, verdict *detailedError
}

// checkDeadline must come before every other method. (2, 3)
func (s *holdState) checkDeadline(now clock.Moment) {
	if s.loss == nil && !s.isStopping {
		s.activeAt = now.Monotonic
	}
	if s.loss != nil || len(s.running) == 0 || now.Until(s.deadline) > 0 {
		return
	}
	why := "this process was paused, or the agent did not answer in time"
	if s.obstacle != nil {
		why = s.obstacle.message
	}
	s.hasExpired = true
	s.lose(newError(ErrLost, "the lease of %s has run out: %s", s.terms.group, why))
}

func (s *holdState) lose(reason error) {
	s.loss = reason
	for _, lease := range s.running {
		lease.lose(reason)
	}
}

// stop takes no further grant. The caller's context tells the work itself.
func (s *holdState) stop(now clock.Moment) {
	s.isStopping, s.hasNews = true, true
	s.takeGrants(now)
}

// release is called when a lease's work has returned. (5)
func (s *holdState) release(lease *Lease, now clock.Moment) {
	lease.lose(newError(ErrLost, "the lease of %s has been released", s.terms.group))
	delete(s.running, lease.Shard())
	listed, isListed := s.grants[lease.Shard()]
	switch {
	case s.terms.member.Shards == 0:
		s.isStopping = true
	case listed.Token == lease.Token():
		s.giveUp(listed)
	case isListed:
		s.take(listed, now)
	}
}

func (s *holdState) giveUp(g grant) {
	s.released = append(s.released, grant{Shard: g.Shard, Token: g.Token})
	s.hasNews = true
}

func (s *holdState) takeGrants(now clock.Moment) {
	for _, g := range s.grants {
		s.take(g, now)
	}
}

// take starts each grant at most once. (4)
func (s *holdState) take(g grant, now clock.Moment) {
	switch {
	case s.loss != nil || g.Token <= s.taken[g.Shard]:
	case g.Asked || s.isStopping:
		s.taken[g.Shard] = g.Token
		s.giveUp(g)
	case s.running[g.Shard] == nil && now.Until(s.deadline) > 0:
		s.taken[g.Shard] = g.Token
		s.running[g.Shard] = s.newLease(g)
	}
}

// advance must come after every change. It begins the end once all work has returned. (3, 5)
func (s *holdState) advance(now clock.Moment) {
	if !s.isEnding && len(s.running) == 0 && (s.isStopping || s.loss != nil) {
		s.isEnding, s.endingSince, s.due, s.notBefore = true, now.Monotonic, 0, 0
	}
}

// overdueWork returns a lease whose work should have returned long ago, or nil.
func (s *holdState) overdueWork(now clock.Moment) *Lease {
	if now.Monotonic-s.activeAt > stopWarningAfter {
		for _, lease := range s.running {
			return lease
		}
	}
	return nil
}

// isSilent means that the hold is over, and sends nothing until its work has returned. (3)
func (s *holdState) isSilent() bool { return s.loss != nil && !s.isEnding }

// isDone may be asked only while no call is open.
func (s *holdState) isDone() bool { return s.isFinished || (s.isEnding && !s.mayHaveJoined) }

func (s *holdState) nextCallAt() time.Duration {
	if s.hasNews {
		return s.notBefore
	}
	return s.due
}

// pool keeps renewals apart from the calls that wait for a disk.
func (s *holdState) pool() pool {
	switch {
	case s.isEnding || s.isStopping || len(s.released) > 0:
		return releasePool
	case s.ticket == "":
		return joinPool
	}
	return renewalPool
}

func (s *holdState) nextCall() call {
	c := call{Action: "hold", Group: s.terms.group, ID: s.id, Ticket: s.ticket}
	s.hasNews = len(s.released) > releasedMax
	if s.isEnding {
		c.End, c.Lapsed = true, s.hasExpired
		return c
	}
	if s.ticket == "" {
		c.Member = &s.terms.member
	}
	c.Released = slices.Clone(s.released[:min(len(s.released), releasedMax)])
	c.Drain = s.isStopping && s.terms.member.Shards > 0
	return c
}

func (s *holdState) onAnswer(c call, a answer, sent, now clock.Moment) {
	s.tried, s.mayHaveJoined = nil, true
	switch {
	case c.End && a.Ended != nil:
		s.isFinished = true
		if a.Ended.Reason != "left" && !s.mayHaveEnded {
			s.lossAtEnd = s.endedError(a.Ended.Message)
		}
	case c.End:
		s.retryAfter(sent)
	case s.isEnding || s.loss != nil: // (3)
	case a.Ended != nil:
		s.lose(s.endedError(a.Ended.Message))
	default:
		s.onRenewal(a, sent, now)
	}
}

func (s *holdState) endedError(message string) error {
	return newError(ErrLost, "the lease of %s has ended: %s", s.terms.group, message)
}

func (s *holdState) onRenewal(a answer, sent, now clock.Moment) {
	s.terms.wasAccepted.Store(true)
	s.isWatched = a.Watched
	s.ticket, s.obstacle = a.Ticket, nil                               // (1)
	s.deadline = sent.Add(time.Duration(a.ValidMs) * time.Millisecond) // (2)
	// Holds that are due at about the same time share a request, because the time is rounded down.
	again := time.Duration(a.AgainMs) * time.Millisecond
	s.due, s.notBefore = (sent.Monotonic + again).Truncate(again/4), 0

	clear(s.grants)
	for _, g := range a.Grants {
		s.grants[g.Shard] = g
	}
	s.released = slices.DeleteFunc(s.released,
		func(g grant) bool { return s.grants[g.Shard].Token != g.Token })
	for shard, lease := range s.running { // (4)
		if g := s.grants[shard]; g.Token != lease.Token() {
			lease.lose(newError(ErrLost, "a grant of %s has been taken away", s.terms.group))
		} else if g.Asked {
			lease.stop(ErrAsked)
		}
	}
	s.takeGrants(now)

	if len(a.Grants) == 0 && len(s.taken) == 0 && s.terms.member.Shards == 0 {
		if a.isLeaderLeaving {
			s.due = min(s.due, sent.Monotonic+retryInterval)
			return
		}
		s.obstacle = newError(ErrHeld, "%s is held by %s", s.terms.group, a.Leader)
		s.due = min(s.due, s.terms.giveUpAt)
		if now.Monotonic >= s.terms.giveUpAt {
			s.verdict, s.isStopping = s.obstacle, true
		}
	}
}

// onFailure returns an error that the user should be warned of, or nil.
func (s *holdState) onFailure(c call, f *failure, sent, now clock.Moment) *detailedError {
	s.mayHaveJoined = s.mayHaveJoined || (f.kind == ErrUnavailable && !f.isUnsent)
	s.mayHaveEnded = s.mayHaveEnded || (c.End && !f.isUnsent)
	s.isWatched = false
	if c.End || !s.isEnding {
		s.retryAfter(sent)
	}
	if !s.isEnding {
		s.obstacle = f.detailedError
	}
	round := s.tried.add(f, s.agentCount)
	switch {
	case round == nil:
		return nil
	case s.isEnding:
		// A join that was never confirmed has run out by now. This bounds memory in an outage.
		isGone := s.ticket == "" && now.Monotonic > s.endingSince+s.terms.ttl
		s.isFinished = c.End && (round.isRefusal || isGone)
		return nil
	case len(s.running) == 0 && s.givesUp(round, now):
		s.verdict, s.isStopping = round.detailedError, true
		return nil
	}
	s.obstacle = round.detailedError
	return s.obstacle
}

// givesUp waits out the refusal of a call that was accepted before, as when a token is rotated.
func (s *holdState) givesUp(round *failure, now clock.Moment) bool {
	return round.isFinal || (round.isRefusal && !s.terms.wasAccepted.Load()) ||
		now.Monotonic >= s.terms.giveUpAt
}

func (s *holdState) retryAfter(sent clock.Moment) {
	s.due = sent.Monotonic + retryInterval
	s.notBefore = s.due
}
