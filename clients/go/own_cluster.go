// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	clusterHeader = "X-Rollcall-Cluster"
	otherCluster  = "other-cluster"
	// relatedCluster is the refusal of a restored or recovered cluster, which offers its id.
	relatedCluster = "related-cluster"
	// searchTime is how long the client tries to reach its cluster before it takes such an offer.
	// A longer pause between two requests does not count as trying.
	searchTime = 3 * time.Second
)

func isOtherCluster(code string) bool { return code == otherCluster || code == relatedCluster }

// ownCluster keeps the client in the cluster that has served it, by the rules in docs/holds.md.
type ownCluster struct {
	log *logger
	all []*agent

	mu sync.Mutex
	id string
	// refusers count since the client was last served, and reported since it has had this id.
	refusers, reported map[*agent]bool
	search             *search
}

// search begins with an offer, and ends when the client's own cluster answers.
type search struct {
	// began moves forward by the time for which the client was idle.
	began, missed time.Time
	// misses says for each agent that was tried whether its latest answer was an offer.
	misses map[*agent]bool
}

// exchange is one request to one agent.
type exchange struct {
	agent *agent
	sent  string // the id in its header
	began time.Time
}

func newOwnCluster(log *logger) *ownCluster {
	return &ownCluster{log: log, refusers: map[*agent]bool{}, reported: map[*agent]bool{}}
}

// begin decides what a request sends. Once all agents have refused, the first gets no id. The
// others go on refusing until it has had its chance, as after the program's start.
func (c *ownCluster) begin(a *agent) exchange {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.beginsAnewAt(a) {
		return exchange{a, "", time.Now()}
	}
	return exchange{a, c.id, time.Now()}
}

func (c *ownCluster) beginsAnewAt(a *agent) bool {
	return a == c.all[0] && len(c.refusers) == len(c.all)
}

func (c *ownCluster) has(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.id == id
}

func (c *ownCluster) setID(id string) {
	c.id, c.search = id, nil
	clear(c.refusers)
	clear(c.reported)
}

// accepts takes the outcome of every request, with the status 0 if there was no answer. It refuses
// another cluster's answer to a request that was under way when the client learnt its id, or when
// the agent changed its own.
func (c *ownCluster) accepts(e exchange, status int, told string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.sent == "" && c.beginsAnewAt(e.agent) {
		c.setID("")
	}
	isOther := told != "" && told != c.id
	isServed := status == http.StatusOK || status == http.StatusNotFound
	if isOther && c.id != "" && (isServed || e.sent != c.id) {
		return false
	}
	switch {
	case isServed && isOther:
		c.setID(told)
	case isServed || (told != "" && told == c.id):
		clear(c.refusers)
		c.search = nil
	case status != http.StatusMisdirectedRequest:
		c.noteMiss(e, false)
	}
	return true
}

func (c *ownCluster) onRefusal(e exchange, told string, detail errorDetail) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.sent == "" || e.sent != c.id {
		return
	}
	a, isOffer := e.agent, detail.Code == relatedCluster && told != ""
	c.refusers[a] = true
	if isOffer && c.search == nil {
		c.search = &search{began: time.Now(), missed: time.Now(), misses: map[*agent]bool{}}
	}
	c.noteMiss(e, isOffer)
	if isOffer && c.takesOfferOf(a) {
		c.setID(told)
		go c.log.warn("following a restored or recovered cluster, because the former does not answer",
			"agent", a.name, "cluster", told, "former", e.sent)
	} else if !c.reported[a] {
		c.reported[a] = true
		go c.log.warn("an agent is in another cluster", "agent", a.name, "error", detail.Message)
	}
}

func (c *ownCluster) noteMiss(e exchange, isOffer bool) {
	s := c.search
	if s == nil || e.began.Before(s.began) {
		return
	}
	if pause := e.began.Sub(s.missed); pause > searchTime {
		s.began = s.began.Add(pause)
		clear(s.misses) // those agents may be back
	}
	s.missed, s.misses[e.agent] = time.Now(), isOffer
}

// takesOfferOf makes clients with the same list choose the same of several copies.
func (c *ownCluster) takesOfferOf(a *agent) bool {
	s := c.search
	return time.Since(s.began) >= searchTime && len(s.misses) == len(c.all) &&
		slices.IndexFunc(c.all, func(one *agent) bool { return s.misses[one] }) == slices.Index(c.all, a)
}
