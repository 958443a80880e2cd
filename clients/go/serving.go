// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"time"
)

// Service describes a server in this process. Only Name is required.
type Service struct {
	Name string `json:"name"`
	// Port is checked by the agent, which offers the instance only while it accepts connections.
	Port int `json:"port,omitempty"`
	// ID tells the instances at one agent apart. The default is NAME-PORT.
	ID string `json:"id,omitempty"`
	// Address is a host name or an IP address. The default is the agent's.
	Address string            `json:"address,omitempty"`
	Tags    []string          `json:"tags,omitempty"`
	Meta    map[string]string `json:"meta,omitempty"`
	// Weight is the instance's share of the traffic. The default is 1.
	Weight int `json:"weight,omitempty"`
	// Check replaces the check of the port. It is a URL, such as "http:///healthz".
	Check string `json:"check,omitempty"`
	// SkipPortCheck is for a port that is not TCP.
	SkipPortCheck bool `json:"-"`
	// TTL is how long the instance stays if this process is paused or cut off. The default is 10 s.
	TTL time.Duration `json:"-"`
}

// Serving is a registered instance of a service.
type Serving struct {
	agents *agents
	agent  *agent
	log    *logger
	body   []byte
	ttl    time.Duration
	id     string

	stop context.CancelFunc
	done chan struct{}
}

// Serve registers an instance at the client's first agent. It stays until [Serving.Close], until
// the client is closed, or until the process ends. The context covers only the registration.
func (c *Client) Serve(ctx context.Context, service Service) (*Serving, error) {
	s := &Serving{agents: c.agents, agent: c.agents.all[0], log: c.log,
		ttl: cmp.Or(service.TTL, defaultTTL), done: make(chan struct{})}
	if err := checkTTL(s.ttl); err != nil {
		return nil, err
	}
	s.body = encode(struct {
		Service
		TTLText   string `json:"ttl"`
		CheckPort bool   `json:"check_port"`
	}{service, durationText(s.ttl), !service.SkipPortCheck})
	if len(s.body) > requestBytesMax {
		return nil, newError(ErrInvalid, "the service has %d bytes; allowed: 3800", len(s.body))
	}

	ctx, cancel := c.untilClosed(ctx)
	defer cancel()
	var first *registration
	err := retry(ctx, 1, func(attempts) (failed *failure) {
		first, failed = s.register(ctx)
		return failed
	})
	if err != nil {
		return nil, err
	}
	life, done := c.beginJob(context.Background())
	life, s.stop = context.WithCancel(life)
	s.id = first.ID
	go func() {
		defer close(s.done)
		defer done()
		s.run(life, first)
	}()
	return s, nil
}

// ID returns the instance's id, by which an operator can drain it.
func (s *Serving) ID() string { return s.id }

// Close deregisters the instance. It always returns nil.
func (s *Serving) Close() error {
	s.stop()
	<-s.done
	return nil
}

// registration is a stream that keeps an instance registered while it is open.
type registration struct {
	Holder, ID string
	open       context.Context
	close      context.CancelFunc
}

func (s *Serving) register(ctx context.Context) (*registration, *failure) {
	r := &registration{}
	r.open, r.close = context.WithCancel(context.Background())
	defer context.AfterFunc(ctx, r.close)()
	events, failed := s.agent.openStream(r.open, request{pool: otherPool, method: http.MethodPost,
		path: "/v1/self/serving", body: s.body, timeout: serviceTimeout}, "serving", r)
	if failed != nil {
		r.close()
		if isOtherCluster(failed.code) {
			s.agents.askOthers(ctx)
		}
		return nil, failed
	}
	go func() {
		defer r.close()
		for {
			if _, _, failed := events.next(); failed != nil {
				return
			}
		}
	}()
	return r, nil
}

func (s *Serving) run(ctx context.Context, r *registration) {
	for {
		began := time.Now()
		if r != nil {
			s.keep(ctx, r)
		}
		if !sleep(ctx, retryInterval-time.Since(began)) {
			return
		}
		var failed *failure
		r, failed = s.register(ctx)
		s.warn(ctx, failed)
	}
}

// keep renews the registration until it ends, or deregisters when the context is done.
func (s *Serving) keep(ctx context.Context, r *registration) {
	defer r.close()
	renewal := request{pool: otherPool, method: http.MethodPut, body: s.body,
		path: "/v1/self/serving/" + r.Holder + "/0", timeout: min(s.ttl/4, serviceTimeout)}
	renewal.isStale = new(bool)
	wanted, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.open, cancel)()
	for pause := s.ttl / 4; sleep(wanted, pause); {
		failed := s.agent.ask(wanted, renewal, json.Valid)
		if failed != nil && (failed.code == "unknown-stream" || isOtherCluster(failed.code)) {
			return
		}
		s.warn(wanted, failed)
		if pause = s.ttl / 4; failed != nil {
			pause = retryInterval
		} else if *renewal.isStale {
			s.log.warnRarely("others may not find a service", newError(ErrUnavailable,
				"its agent at %s may be cut off from the cluster", s.agent.name), "id", s.id)
		}
	}
	// Closing the stream would do, but with this the instance is gone when Close returns.
	_ = s.agent.ask(r.open, request{pool: otherPool, method: http.MethodDelete, path: renewal.path,
		timeout: endTimeout}, json.Valid)
}

func (s *Serving) warn(ctx context.Context, failed *failure) {
	if failed != nil && ctx.Err() == nil {
		s.log.warnRarely("a service may not be registered; still trying", failed.detailedError,
			"id", s.id)
	}
}
