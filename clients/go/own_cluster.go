// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"net/http"
	"sync"
)

const (
	clusterHeader = "X-Rollcall-Cluster"
	otherCluster  = "other-cluster"
)

// ownCluster keeps the client in the cluster that has served it, by the rules in docs/holds.md.
type ownCluster struct {
	log *logger
	all []*agent

	mu sync.Mutex
	id string
	// refusers count since the client was last served, and reported since it has had this id.
	refusers, reported map[*agent]bool
}

func newOwnCluster(log *logger) *ownCluster {
	return &ownCluster{log: log, refusers: map[*agent]bool{}, reported: map[*agent]bool{}}
}

// idFor returns what a request sends. Once all agents have refused, the first gets no id. The
// others go on refusing until it has had its chance, as after the program's start.
func (c *ownCluster) idFor(a *agent) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.beginsAnewAt(a) {
		return ""
	}
	return c.id
}

func (c *ownCluster) beginsAnewAt(a *agent) bool {
	return a == c.all[0] && len(c.refusers) == len(c.all)
}

func (c *ownCluster) has(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.id == id
}

// accepts takes the outcome of every request, with the status 0 if there was no answer. It refuses
// another cluster's answer to a request that was under way when the client learnt its id.
func (c *ownCluster) accepts(a *agent, sent string, status int, told string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if sent == "" && c.beginsAnewAt(a) {
		c.id = ""
		clear(c.refusers)
	}
	isOther := told != "" && told != c.id
	if isOther && c.id != "" && sent != c.id {
		return false
	}
	isServed := status == http.StatusOK || status == http.StatusNotFound
	if isServed && isOther {
		c.id = told
		clear(c.reported)
	}
	if isServed || (told != "" && told == c.id) {
		clear(c.refusers)
	}
	return true
}

func (c *ownCluster) onRefusal(a *agent, sent, message string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if sent == "" || sent != c.id {
		return
	}
	c.refusers[a] = true
	if !c.reported[a] {
		c.reported[a] = true
		go c.log.warn("an agent is in another cluster", "agent", a.name, "error", message)
	}
}
