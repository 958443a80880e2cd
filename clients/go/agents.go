// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// retryInterval is the time from a failed attempt to the next.
const retryInterval = 250 * time.Millisecond

// agents is the list of agents. All requests go to the current one, until it fails.
type agents struct {
	all []*agent

	mu      sync.Mutex
	current int
	// visit is cancelled when the client moves on or closes.
	visit    context.Context
	endVisit context.CancelFunc
}

func newAgents(addresses []string, credentials *credentials, log *logger) (*agents, error) {
	a := &agents{}
	cluster := newOwnCluster(log)
	hasReached := new(atomic.Bool)
	for _, address := range addresses {
		address = strings.TrimSpace(address)
		if slices.ContainsFunc(a.all, func(other *agent) bool { return other.name == address }) {
			continue
		}
		one, err := newAgent(address, credentials, hasReached)
		if err != nil {
			return nil, err
		}
		one.cluster = cluster
		a.all = append(a.all, one)
	}
	cluster.all = a.all
	a.visit, a.endVisit = context.WithCancel(context.Background())
	return a, nil
}

// pick moves on until the current agent is not among those that were tried. It returns that
// agent, and a context that lasts while the client stays with it.
func (a *agents) pick(tried attempts) (*agent, context.Context) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for tried.has(a.all[a.current]) {
		a.advance()
	}
	return a.all[a.current], a.visit
}

// peek returns the agent that pick would, but the client stays where it is.
func (a *agents) peek(tried attempts) *agent {
	a.mu.Lock()
	defer a.mu.Unlock()
	next := a.current
	for tried.has(a.all[next]) {
		next = (next + 1) % len(a.all)
	}
	return a.all[next]
}

// leave moves on if this is the current agent, and there is another.
func (a *agents) leave(failed *agent) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.all[a.current] == failed && len(a.all) > 1 {
		a.advance()
	}
}

func (a *agents) returnToFirst() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.current != 0 {
		a.moveTo(0)
	}
}

// askOthers is for a caller that uses only the first agent, and that this one has refused as of
// another cluster. It finds out whether any is still in the client's.
func (a *agents) askOthers(ctx context.Context) {
	probe := request{pool: otherPool, method: http.MethodGet, path: "/healthz", timeout: time.Second}
	for _, other := range a.all[1:] {
		if ctx.Err() != nil || other.ask(ctx, probe, json.Valid) == nil {
			return
		}
	}
}

func (a *agents) advance() { a.moveTo((a.current + 1) % len(a.all)) }

func (a *agents) moveTo(next int) {
	a.endVisit()
	go a.all[a.current].disconnect()
	a.current = next
	a.visit, a.endVisit = context.WithCancel(context.Background())
}

func (a *agents) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.endVisit()
	for _, one := range a.all {
		one.disconnect()
	}
}

// attempts are the failures of one operation since its last success, each at another agent.
// There are always fewer than agents.
type attempts []*failure

func (tried attempts) has(one *agent) bool {
	return slices.ContainsFunc(tried, func(f *failure) bool { return f.agent == one })
}

// add returns nil while there is an agent left to try. Otherwise it starts a new round, and
// returns one failure that sums up the last.
func (tried *attempts) add(f *failure, agentCount int) *failure {
	round := append(*tried, f)
	*tried = nil
	if f.isFinal {
		return f
	}
	if len(round) < agentCount {
		*tried = round
		return nil
	}
	kind, isRefusal, messages := ErrUnavailable, true, []string{}
	for _, one := range round {
		isRefusal = isRefusal && one.isRefusal
		messages = append(messages, one.message)
		if one.kind != ErrUnavailable {
			kind = one.kind
		}
	}
	if !isRefusal {
		kind = ErrUnavailable
	}
	return &failure{detailedError: &detailedError{kind, strings.Join(messages, "; ")},
		isRefusal: isRefusal}
}
