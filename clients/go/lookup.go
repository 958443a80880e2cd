// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"rollcall.example/rollcall/internal/clock"
)

const (
	// serviceTimeout outlasts the 3 s for which an agent that has just started lets a lookup wait.
	serviceTimeout = 4 * time.Second
	// restartTimeout is how long Lookup and Serve wait for an agent to come back.
	restartTimeout = 5 * time.Second
	// staleSearchInterval keeps lookups quick while no agent has a majority.
	staleSearchInterval = 10 * time.Second
)

// Instance is one server of a service.
type Instance struct {
	ID      string
	Address string // a host name or an IP address
	Port    int
	Tags    []string
	Meta    map[string]string
	Health  string // "passing" or "warning"
	Member  string // the name of its agent
	Weight  int
}

// HostPort returns the address for [net.Dial] or a URL.
func (i Instance) HostPort() string { return net.JoinHostPort(i.Address, strconv.Itoa(i.Port)) }

type instanceList struct {
	Instances []Instance
}

// Lookup returns the service's instances that are not critical. An empty list means that an agent
// with a majority knows of none. If no agent answers for about five seconds, the error is
// [ErrUnavailable].
func (c *Client) Lookup(ctx context.Context, name string) ([]Instance, error) {
	if err := checkServiceName(name); err != nil {
		return nil, err
	}
	ctx, cancel := c.untilClosed(ctx)
	defer cancel()
	var found []Instance
	var staleAnswer *failure // set if found is from an agent that may be cut off
	err := retry(ctx, len(c.agents.all), func(tried attempts) *failure {
		agent, _ := c.agents.pick(tried)
		instances, isStale, failed := agent.lookUp(ctx, name, staleAnswer != nil)
		if failed == nil {
			if found, staleAnswer = instances, nil; !isStale {
				return nil
			}
			staleAnswer = agent.unavailable("the agent at %s may be cut off from the cluster", agent.name)
			if failed = staleAnswer; clock.Now().Monotonic < time.Duration(c.staleUntil.Load()) {
				return nil
			}
		}
		if ctx.Err() == nil {
			c.agents.leave(agent)
		}
		if staleAnswer != nil && len(tried)+1 == len(c.agents.all) {
			c.staleUntil.Store(int64(clock.Now().Monotonic + staleSearchInterval))
			return nil
		}
		return failed
	})
	switch {
	case err != nil:
		return nil, err
	case staleAnswer != nil && len(found) == 0:
		return nil, staleAnswer.detailedError
	case staleAnswer != nil:
		c.log.warnRarely("lookups may be out of date", staleAnswer.detailedError)
	}
	return found, nil
}

// lookUp waits less if the caller already has an answer to fall back on.
func (a *agent) lookUp(ctx context.Context, name string,
	hasFallback bool) (instances []Instance, isStale bool, failed *failure) {
	r := request{pool: lookupPool, method: http.MethodGet, path: "/v1/services/" + url.PathEscape(name),
		timeout: serviceTimeout, isStale: &isStale}
	if hasFallback {
		r.timeout = time.Second
	}
	var found instanceList
	failed = a.ask(ctx, r, func(data []byte) bool {
		return json.Unmarshal(data, &found) == nil && found.Instances != nil
	})
	if isStale {
		a.reconnect(lookupPool)
	}
	return found.Instances, isStale, failed
}

// retry makes attempts until one succeeds, all agents refuse, or all have failed for restartTimeout.
func retry(ctx context.Context, agentCount int, attempt func(attempts) *failure) error {
	var tried attempts
	for began := time.Now(); ctx.Err() == nil; {
		failed := attempt(tried)
		if failed == nil {
			return nil
		}
		round := tried.add(failed, agentCount)
		if round == nil || ctx.Err() != nil {
			continue
		}
		if round.isRefusal || time.Since(began) > restartTimeout {
			return round.detailedError
		}
		sleep(ctx, retryInterval)
	}
	return stopError(ctx)
}
