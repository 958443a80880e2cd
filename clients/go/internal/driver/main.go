// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Driver lets the conformance suite of docs/conformance.md test the Go client.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"iter"
	"log"
	"maps"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"rollcall.example/rollcall"
	"rollcall.example/rollcall/internal/clock"
)

var errWorkFailed = errors.New("the suite has made this work fail")

// outcomes is ordered, because one error can be of several kinds.
var outcomes = []struct {
	err  error
	word string
}{
	{rollcall.ErrLost, "lost"}, {errWorkFailed, "failed"}, {context.Canceled, "cancelled"},
	{rollcall.ErrClosed, "cancelled"}, {rollcall.ErrHeld, "held"}, {rollcall.ErrDenied, "denied"},
	{rollcall.ErrUnavailable, "unavailable"}, {rollcall.ErrInvalid, "invalid"},
	{rollcall.ErrConflict, "conflict"}, {rollcall.ErrTooOld, "too-old"},
}

type work struct {
	lease   *rollcall.Lease
	outcome chan string
}

type driver struct {
	client          *rollcall.Client
	cancels         map[string]context.CancelFunc
	works           sync.Map // of work, by "JOB SHARD TOKEN"
	endsWithProcess atomic.Bool
}

var say = log.New(os.Stdout, "", 0).Println

func main() {
	client, err := rollcall.New(rollcall.Config{})
	if err != nil {
		log.Fatal(err)
	}
	d := &driver{client: client, cancels: map[string]context.CancelFunc{}}
	say("ready hold bell batches tls shard-of clock discovery witness set-meta")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		d.obey(strings.Fields(lines.Text()))
	}
}

func number(word string) int {
	value, err := strconv.Atoi(word)
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func milliseconds(word string) time.Duration {
	return time.Duration(number(word)) * time.Millisecond
}

func (d *driver) obey(words []string) {
	switch words[0] {
	case "cancel":
		d.cancels[words[1]]()
	case "return":
		d.workOf(words).outcome <- words[4]
	case "check":
		for end := time.Now().Add(milliseconds(words[4])); time.Now().Before(end); {
		}
		if lease := d.workOf(words).lease; lease.Check() != nil {
			say("answer lost")
		} else if lease.Watched() {
			say("answer watched")
		} else {
			say("answer held")
		}
	case "witness":
		d.endsWithProcess.Store(true)
		say("answer ok")
	case "child":
		child := exec.Command("sleep", "600")
		if err := child.Start(); err != nil {
			log.Fatal(err)
		}
		say("answer", child.Process.Pid)
	case "collect":
		runtime.GC()
		say("answer ok")
	case "shard-of":
		say("answer", rollcall.ShardOf(words[1], number(words[2])))
	case "sleep", "set-clock":
		clock.WallShift.Add(int64(milliseconds(words[1])))
		say("answer ok")
	case "close":
		jobs := slices.Collect(maps.Values(d.cancels))
		go func() {
			outcome := outcomeOf(d.client.Close())
			for _, cancel := range jobs {
				cancel()
			}
			say("done", words[1], outcome)
		}()
	default:
		ctx, cancel := context.WithCancel(context.Background())
		d.cancels[words[1]] = cancel
		go func() { say("done", words[1], outcomeOf(d.runJob(ctx, words))) }()
	}
}

func (d *driver) workOf(words []string) work {
	found, _ := d.works.Load(strings.Join(words[1:4], " "))
	return found.(work)
}

func outcomeOf(err error) string {
	if err == nil {
		return "ok"
	}
	for _, outcome := range outcomes {
		if errors.Is(err, outcome.err) {
			return outcome.word + " " + strings.ReplaceAll(err.Error(), "\n", " ")
		}
	}
	return "crashed " + err.Error()
}

func (d *driver) runJob(ctx context.Context, words []string) error {
	switch kind, job := words[0], words[1]; kind {
	case "lock", "try", "lead", "shards":
		return d.hold(ctx, kind, job, words[2], milliseconds(words[3]), number(words[4]))
	case "set-meta":
		return d.workOf(words[1:]).lease.SetMeta(ctx, map[string]string{"step": words[5]})
	case "serve":
		serving, err := d.client.Serve(ctx,
			rollcall.Service{Name: words[2], TTL: milliseconds(words[3]), Port: number(words[4])})
		if err != nil {
			return err
		}
		defer serving.Close()
		say("state", job, serving.ID())
		<-ctx.Done()
		return ctx.Err()
	case "lookup":
		instances, err := d.client.Lookup(ctx, words[2])
		if err == nil {
			say("state", job, instancesText(instances))
		}
		return err
	case "watch-service":
		return report(job, d.client.WatchService(ctx, words[2]), instancesText)
	case "watch-leader":
		return report(job, d.client.WatchLeader(ctx, words[2]), memberText)
	case "watch-shards":
		return report(job, d.client.WatchShards(ctx, words[2]), func(m rollcall.ShardMap) string {
			return join(m.Owners, memberText)
		})
	}
	return fmt.Errorf("unknown command %q", words)
}

func (d *driver) hold(ctx context.Context, kind, job, group string, ttl time.Duration,
	count int) error {
	run := func(ctx context.Context, lease *rollcall.Lease) error {
		key := fmt.Sprint(job, " ", lease.Shard(), " ", lease.Token())
		w := work{lease, make(chan string, 1)}
		d.works.Store(key, w)
		say("started", key)
		defer context.AfterFunc(ctx, func() { say("stopping", key) })()
		if <-w.outcome == "error" {
			return errWorkFailed
		}
		return nil
	}
	options := []rollcall.Option{rollcall.WithTTL(ttl)}
	if d.endsWithProcess.Load() {
		options = append(options, rollcall.WithEndsWithProcess(true))
	}
	switch kind {
	case "shards":
		return d.client.Shards(ctx, group, count, run, append(options, rollcall.WithBalanceAfter(0))...)
	case "lead":
		return d.client.Lead(ctx, group, run, options...)
	case "try":
		return d.client.TryLock(ctx, group, run, append(options, rollcall.WithLimit(count))...)
	}
	return d.client.Lock(ctx, group, run, append(options, rollcall.WithLimit(count))...)
}

func report[T any](job string, states iter.Seq2[T, error], text func(T) string) error {
	for state, err := range states {
		if err != nil {
			return err
		}
		say("state", job, text(state))
	}
	return nil
}

func join[T any](values []T, text func(T) string) string {
	var words []string
	for _, value := range values {
		words = append(words, text(value))
	}
	return strings.Join(words, " ")
}

func instancesText(instances []rollcall.Instance) string {
	return join(instances, rollcall.Instance.HostPort)
}

func memberText(member *rollcall.Member) string {
	if member == nil {
		return "-"
	}
	return member.Address
}
