// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

// These tests need an agent in ROLLCALL_HTTP; scripts/languages starts one. They cover what is
// particular to Go, and the conformance suite covers the rest.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"rollcall.example/rollcall/internal/clock"
)

var background = context.Background()

func nothing(context.Context, *Lease) error { return nil }

// logLines receives each line of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func connect(t *testing.T, log io.Writer) *Client {
	if os.Getenv("ROLLCALL_HTTP") == "" {
		t.Skip("ROLLCALL_HTTP names no agent")
	}
	client, err := New(Config{Logger: slog.New(slog.NewTextHandler(log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func expectError(t *testing.T, err error, kinds ...error) {
	t.Helper()
	for _, kind := range kinds {
		if !errors.Is(err, kind) {
			t.Errorf("got the error %v, want %v", err, kind)
		}
	}
}

// oversleep lets every lease run out, as if the host had slept.
func oversleep() { clock.WallShift.Add(int64(time.Hour)) }

func TestPanicReleasesTheLock(t *testing.T) {
	client := connect(t, io.Discard)
	func() {
		defer func() {
			if recover() != "out of stock" {
				t.Error("the panic has not reached the caller")
			}
		}()
		client.Lock(background, t.Name(), func(context.Context, *Lease) error { panic("out of stock") })
	}()
	expectError(t, client.TryLock(background, t.Name(), nothing), nil)
}

func TestWaitThatEndsSaysThatTheLockIsHeld(t *testing.T) {
	client := connect(t, io.Discard)
	err := client.Lock(background, t.Name(), func(context.Context, *Lease) error {
		began := time.Now()
		err := client.TryLock(background, t.Name(), nothing, WithWait(300*time.Millisecond))
		if expectError(t, err, ErrHeld); time.Since(began) < 300*time.Millisecond {
			t.Error("TryLock has not waited")
		}
		ctx, cancel := context.WithTimeout(background, 3*time.Second)
		defer cancel()
		expectError(t, client.Lock(ctx, t.Name(), nothing), ErrHeld, context.DeadlineExceeded)
		return nil
	})
	expectError(t, err, nil)
}

func TestContextsOfNestedLocksReadTheClock(t *testing.T) {
	client := connect(t, io.Discard)
	err := client.Lock(background, t.Name()+"/outer", func(ctx context.Context, _ *Lease) error {
		return client.Lock(ctx, t.Name()+"/inner", func(ctx context.Context, _ *Lease) error {
			oversleep()
			expectError(t, ctx.Err(), context.Canceled)
			expectError(t, context.Cause(ctx), ErrLost)
			return io.ErrShortWrite
		})
	})
	expectError(t, err, ErrLost, io.ErrShortWrite)
}

func TestLeaderGoesOnAfterWorkThatFailsForItsLoss(t *testing.T) {
	log, tokens := make(logLines, 10), []int64{}
	err := connect(t, log).Lead(background, t.Name(), func(ctx context.Context, lease *Lease) error {
		if tokens = append(tokens, lease.Token()); len(tokens) == 1 {
			oversleep()
		}
		return ctx.Err()
	})
	if err != nil || len(tokens) != 2 || tokens[1] <= tokens[0] {
		t.Errorf("got %v after the turns %v, want two with rising tokens", err, tokens)
	}
	if line := <-log; !strings.Contains(line, "no longer leads") {
		t.Errorf("got the warning %q", line)
	}
}

func TestAskedShardStaysValid(t *testing.T) {
	client, options := connect(t, io.Discard), WithBalanceAfter(0)
	started, causes := make(chan bool, 2), make(chan error, 2)
	go client.Shards(background, t.Name(), 2, func(ctx context.Context, lease *Lease) error {
		started <- true
		<-ctx.Done()
		causes <- errors.Join(context.Cause(ctx), lease.Check())
		return nil
	}, options)
	_, _ = <-started, <-started
	go client.Shards(background, t.Name(), 2, func(ctx context.Context, _ *Lease) error {
		<-ctx.Done()
		return nil
	}, options)
	asked := <-causes
	client.Close()
	closed := <-causes
	expectError(t, asked, ErrAsked)
	expectError(t, closed, ErrClosed)
	if errors.Is(asked, ErrLost) || errors.Is(closed, ErrLost) {
		t.Error("the work could not have saved its state")
	}
}

func TestShardThatPanicsIsLoggedAndRunsAgainAfterGrowingPauses(t *testing.T) {
	log := make(logLines, 10)
	var runs atomic.Int32
	ctx, cancel := context.WithCancel(background)
	began := time.Now()
	err := connect(t, log).Shards(ctx, t.Name(), 1, func(context.Context, *Lease) error {
		if runs.Add(1) == 4 {
			cancel()
		}
		panic("bad record")
	})
	expectError(t, err, context.Canceled)
	if line := <-log; !strings.Contains(line, "bad record") || time.Since(began) < 7*shardPauseMin {
		t.Errorf("got the warning %q, and four runs within %v", line, time.Since(began))
	}
}

func TestSaveThatNeedsTheClosedClientIsLogged(t *testing.T) {
	log := make(logLines, 10)
	client := connect(t, log)
	err := client.Shards(background, t.Name(), 1, func(ctx context.Context, _ *Lease) error {
		go client.Close()
		<-ctx.Done()
		_, err := client.Lookup(context.WithoutCancel(ctx), "db")
		return err
	})
	if expectError(t, err, ErrClosed); len(log) == 0 {
		t.Error("the failure is not logged")
	}
}

func TestWatcherSeesTheLeadersAddressAndMeta(t *testing.T) {
	client := connect(t, io.Discard)
	err := client.Lead(background, t.Name(), func(ctx context.Context, _ *Lease) error {
		for leader, err := range client.WatchLeader(ctx, t.Name()) {
			if err == nil && (leader.Address != "10.0.0.1:80" || leader.Meta["zone"] != "eu-1") {
				t.Errorf("got the leader %v", leader)
			}
			return err
		}
		return io.EOF
	}, WithAddress("10.0.0.1:80"), WithMeta(map[string]string{"zone": "eu-1"}))
	expectError(t, err, nil)
}

func firstLeader(t *testing.T, client *Client, group string) *Member {
	next, stop := iter.Pull2(client.WatchLeader(background, group))
	defer stop()
	leader, err, _ := next()
	expectError(t, err, nil)
	return leader
}

func TestSetMetaReplacesTheMetaUntilTheLeaseIsLost(t *testing.T) {
	client := connect(t, io.Discard)
	err := client.Lock(background, t.Name(), func(ctx context.Context, lease *Lease) error {
		expectError(t, lease.SetMeta(ctx, map[string]string{"step": "<é>"}), nil)
		for _, value := range []string{"\xff", strings.Repeat("x", 1025), strings.Repeat("x", 1<<16)} {
			expectError(t, lease.SetMeta(ctx, map[string]string{"step": value}), ErrInvalid)
		}
		if meta := firstLeader(t, client, t.Name()).Meta; meta["step"] != "<é>" || meta["zone"] != "" {
			t.Errorf("got the meta %v", meta)
		}
		expectError(t, lease.SetMeta(ctx, nil), nil)
		if meta := firstLeader(t, client, t.Name()).Meta; meta["step"] != "" {
			t.Errorf("got the meta %v", meta)
		}
		oversleep()
		expectError(t, lease.SetMeta(ctx, nil), ErrLost)
		return nil
	}, WithMeta(map[string]string{"zone": "eu-1"}))
	expectError(t, err, ErrLost)
}

func TestAnyTextNamesALock(t *testing.T) {
	client := connect(t, io.Discard)
	for _, name := range []string{"..", "a b", "100%s", "\ufffd", strings.Repeat("🔒", 64)} {
		err := client.TryLock(background, name, func(context.Context, *Lease) error {
			if firstLeader(t, client, name) == nil {
				t.Errorf("the watch of %q shows no leader", name)
			}
			return client.TryLock(background, name, nothing)
		})
		if !errors.Is(err, ErrHeld) || !strings.Contains(err.Error(), name+" is held") {
			t.Errorf("got %v for %q", err, name)
		}
	}
	for _, name := range []string{"", "a\n", "a\x7f", "a\u009f", "a\xff", "\xed\xa0\xbd", "auto",
		"cluster", strings.Repeat("🔒", 64) + "x"} {
		expectError(t, client.TryLock(background, name, nothing), ErrInvalid)
	}
	for _, err := range client.WatchLeader(background, "a\xff") {
		expectError(t, err, ErrInvalid)
		break
	}
}

func TestManyWatchesWithLongNamesFitIntoTheirRequests(t *testing.T) {
	client := connect(t, io.Discard)
	var watches sync.WaitGroup
	for i := range 600 {
		watches.Add(1)
		go func() {
			defer watches.Done()
			firstLeader(t, client, fmt.Sprintf("%03d%s", i, strings.Repeat(`"<`[i%2:][:1], 253)))
		}()
	}
	watches.Wait()
}

func TestLookupShowsEveryFieldOfAService(t *testing.T) {
	client := connect(t, io.Discard)
	serving, err := client.Serve(background, Service{Name: "syslog", Port: 514, ID: "syslog-a",
		Address: "fd00::7", Tags: []string{"eu"}, Meta: map[string]string{"zone": "eu-1"}, Weight: 3,
		SkipPortCheck: true})
	if err != nil {
		t.Fatal(err)
	}
	_, err = client.Serve(background, Service{Name: "syslog", Port: 515, ID: serving.ID()})
	expectError(t, err, ErrConflict)
	for instances, err := range client.WatchService(background, "syslog") {
		if expectError(t, err, nil); len(instances) > 0 {
			break
		}
	}
	found, err := client.Lookup(background, "syslog")
	if err != nil || found[0].HostPort() != "[fd00::7]:514" || found[0].ID != "syslog-a" ||
		found[0].Tags[0] != "eu" || found[0].Meta["zone"] != "eu-1" || found[0].Weight != 3 {
		t.Errorf("got %v and %v", found, err)
	}
}

func TestCloseLeavesNoGoroutine(t *testing.T) {
	client := connect(t, io.Discard)
	for _, err := range client.WatchShards(background, t.Name()) {
		expectError(t, errors.Join(err, client.Lock(background, t.Name(), nothing)), nil)
		break
	}
	_, err := client.Serve(background, Service{Name: "cron"})
	expectError(t, errors.Join(err, client.Close()), nil)
	expectError(t, client.Lock(background, t.Name(), nothing), ErrClosed)
	for began := time.Now(); runtime.NumGoroutine() > 2; time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > 20*time.Second {
			stacks := make([]byte, 1<<16)
			t.Fatalf("%s", stacks[:runtime.Stack(stacks, true)])
		}
	}
}

func TestBadValuesAreRefused(t *testing.T) {
	for _, config := range []Config{{Agents: []string{"db1:http"}}, {Agents: []string{"db1:70000"}},
		{Agents: []string{"/run/rollcall.sock"}}, {Token: "two words"}, {Token: "@/dev/zero"},
		{Token: "@/dev/null"}, {CAFile: "/dev/null"}, {CertFile: "missing.crt"}} {
		_, err := New(config)
		expectError(t, err, ErrInvalid)
	}
	client := connect(t, io.Discard)
	for _, option := range []Option{WithTTL(10), WithLimit(0), WithWait(time.Second),
		WithAddress(strings.Repeat("x", 1<<16)), WithHandOverTime(-time.Second)} {
		expectError(t, client.Lock(background, t.Name(), nothing, option), ErrInvalid)
	}
	expectError(t, client.Shards(background, t.Name(), 0, nothing), ErrInvalid)
	_, err := client.Lookup(background, "../members")
	expectError(t, err, ErrInvalid)
}

func TestEndOfAnUnconfirmedJoinIsGivenUpAfterTheTTL(t *testing.T) {
	for ticket, wantsDone := range map[string]bool{"": true, "t1-1": false} {
		s := holdState{terms: &terms{ttl: defaultTTL}, agentCount: 1, ticket: ticket}
		now := clock.Moment{}
		s.stop(now)
		s.advance(now)
		for ; now.Monotonic < time.Hour; now = now.Add(retryInterval) {
			if s.onFailure(s.nextCall(), new(agent).unavailable("timed out"), now, now); s.isDone() {
				break
			}
		}
		if s.isDone() != wantsDone || now.Monotonic < defaultTTL {
			t.Errorf("with the ticket %q, the end was repeated for %v", ticket, now.Monotonic)
		}
	}
}
