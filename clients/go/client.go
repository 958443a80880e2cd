// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Package rollcall elects leaders, takes locks, divides shards among workers and finds services,
// through rollcall agents of version 0.4.0 or later.
//
// The work is a function, and its return is the release:
//
//	err := client.Lock(ctx, "invoices", func(ctx context.Context, lease *rollcall.Lease) error {
//		return bill(ctx, lease.Token())
//	})
//
// Create one [Client] and share it between goroutines.
package rollcall

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// closeTimeout is how long Close waits for releases that no agent has confirmed.
const closeTimeout = 5 * time.Second

// Config says how to reach the agents. An empty field is taken from the environment.
type Config struct {
	// Agents are tried in this order. Each is HOST:PORT, https://HOST:PORT or unix:PATH.
	// The default is ROLLCALL_HTTP, separated by commas, or else 127.0.0.1:7480.
	Agents []string
	// Token is the API token, or "@" and a file that holds it. The default is ROLLCALL_TOKEN.
	Token string
	// CAFile replaces the system's certificate authorities. The default is ROLLCALL_CA_FILE.
	CAFile string
	// CertFile and CertKeyFile hold a client certificate in PEM. The defaults are
	// ROLLCALL_CERT_FILE and ROLLCALL_CERT_KEY_FILE.
	CertFile, CertKeyFile string
	// Logger gets a warning for each error that the client waits out. The default is slog's.
	Logger *slog.Logger
}

// Client is a connection to a cluster. It is safe for concurrent use.
type Client struct {
	agents  *agents
	session *session
	log     *logger
	// staleUntil is the monotonic time until which lookups seek no agent that is up to date.
	staleUntil atomic.Int64

	closing     context.Context
	beginClose  context.CancelFunc
	finishClose func()
	jobsMu      sync.Mutex // orders jobs.Add before jobs.Wait
	jobs        sync.WaitGroup
}

// New checks the configuration and reads its files. It does not connect yet.
func New(config Config) (*Client, error) {
	credentials, err := newCredentials(config)
	if err != nil {
		return nil, err
	}
	addresses := config.Agents
	if len(addresses) == 0 {
		addresses = strings.Split(cmp.Or(os.Getenv("ROLLCALL_HTTP"), "127.0.0.1:7480"), ",")
	}
	log := &logger{out: config.Logger}
	agents, err := newAgents(addresses, credentials, log)
	if err != nil {
		return nil, err
	}
	c := &Client{agents: agents, log: log}
	c.session = newSession(agents, c.log)
	c.closing, c.beginClose = context.WithCancel(context.Background())
	c.finishClose = sync.OnceFunc(func() {
		c.jobs.Wait()
		c.session.close(closeTimeout)
		c.agents.close()
	})
	return c, nil
}

// Close stops all calls and services, and waits until their work has returned. It then waits up
// to five seconds for the releases. Do not call it from a [Work], for which it would wait forever.
// It always returns nil.
func (c *Client) Close() error {
	c.jobsMu.Lock()
	c.beginClose()
	c.jobsMu.Unlock()
	c.finishClose()
	return nil
}

// untilClosed returns a context that Close cancels too.
func (c *Client) untilClosed(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(parent)
	unlink := context.AfterFunc(c.closing, func() { cancel(errClosing) })
	if c.closing.Err() != nil {
		cancel(errClosing)
	}
	return ctx, func() {
		unlink()
		cancel(nil)
	}
}

// beginJob is like untilClosed, but Close also waits for the call of done.
func (c *Client) beginJob(parent context.Context) (ctx context.Context, done func()) {
	c.jobsMu.Lock()
	defer c.jobsMu.Unlock()
	ctx, cancel := c.untilClosed(parent)
	if c.closing.Err() != nil {
		return ctx, cancel
	}
	c.jobs.Add(1)
	return ctx, func() {
		cancel()
		c.jobs.Done()
	}
}

// stopError is what a call returns when its context is done.
func stopError(ctx context.Context) error {
	if errors.Is(context.Cause(ctx), ErrClosed) {
		return ErrClosed
	}
	return ctx.Err()
}

// sleep returns whether the context is still alive afterwards.
func sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
