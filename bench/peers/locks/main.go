// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// locks ADDRESSES TTL: bench/leases/lock_client.py for etcd, with its own client and concurrency.Mutex.
// All locks share one session, and are lost when the client gives that up.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

// The context ends with the session.
type session struct {
	*concurrency.Session
	alive context.Context
}

type lock struct {
	mutex *concurrency.Mutex
	alive context.Context
	since time.Time
}

type client struct {
	etcd    *clientv3.Client
	ttl     int64
	guard   sync.Mutex
	current *session
}

// Opens a new one if the last has ended. A request that went to a dead leader is soon repeated.
func (c *client) session() *session {
	c.guard.Lock()
	defer c.guard.Unlock()
	for c.current == nil || c.current.alive.Err() != nil {
		soon, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		lease, err := c.etcd.Grant(soon, c.ttl)
		cancel()
		if err != nil {
			log.Print(err)
			time.Sleep(10 * time.Millisecond)
			continue
		}
		if lease.TTL != c.ttl {
			log.Fatalf("asked for a lease of %d s, and got %d s", c.ttl, lease.TTL)
		}
		opened := must(concurrency.NewSession(c.etcd, concurrency.WithLease(lease.ID)))
		alive, end := context.WithCancel(context.Background())
		go func() { <-opened.Done(); end() }()
		c.current = &session{opened, alive}
	}
	return c.current
}

// A waiter that loses its session queues again at once, while the old attempt still cleans up.
func (c *client) acquire(name string) lock {
	for {
		own, result := c.session(), make(chan error, 1)
		mutex := concurrency.NewMutex(own.Session, "/"+name)
		go func() { result <- mutex.Lock(own.alive) }()
		select {
		case <-own.alive.Done():
		case err := <-result:
			if err == nil && own.alive.Err() == nil {
				return lock{mutex, own.alive, time.Now()}
			}
			log.Print(err)
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func (l lock) release() {
	must(0, l.mutex.Unlock(context.Background()))
}

// Returns a function that waits for the lock.
func (c *client) want(name string) func() lock {
	var held lock
	done := make(chan struct{})
	go func() { held = c.acquire(name); close(done) }()
	return func() lock { <-done; return held }
}

func (c *client) takeFree(threads, each int) []float64 {
	results, seconds := make(chan float64), []float64{}
	for i := 0; i < threads; i++ {
		go func() {
			for j := 0; j < each; j++ {
				time.Sleep(time.Duration(rand.Int63n(int64(200 * time.Millisecond))))
				begin := time.Now()
				held := c.acquire(fmt.Sprintf("job-%d", rand.Int63()))
				held.release()
				results <- held.since.Sub(begin).Seconds()
			}
		}()
	}
	for len(seconds) < threads*each {
		seconds = append(seconds, <-results)
	}
	return seconds
}

func main() {
	c := client{
		etcd: must(clientv3.NewFromURLs(strings.Split(os.Args[1], ","))),
		ttl:  must(strconv.ParseInt(os.Args[2], 10, 64)),
	}
	locks := map[any]func() lock{}
	calls, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for call := []any{}; calls.Decode(&call) == nil; {
		var answer any
		switch call[0] {
		case "want":
			locks[call[1]] = c.want(call[1].(string))
		case "since":
			answer = float64(locks[call[1]]().since.UnixMicro()) / 1e6
		case "has_kept":
			answer = locks[call[1]]().alive.Err() == nil
		case "release":
			locks[call[1]]().release()
		case "take_free":
			answer = c.takeFree(int(call[1].(float64)), int(call[2].(float64)))
		default:
			log.Fatalf("no method is called %v", call[0])
		}
		must(0, answers.Encode(answer))
	}
}
