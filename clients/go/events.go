// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"
)

// heartbeatEvent stands for the comment that an agent sends after a second of silence.
const heartbeatEvent = ": heartbeat"

// eventStream reads server-sent events. Cancel its context to close it.
type eventStream struct {
	agent *agent
	ctx   context.Context
	lines *bufio.Scanner
	// watchdog runs while next waits, but only if the agent has promised heartbeats.
	watchdog      *time.Timer
	timeout       time.Duration
	hasHeartbeats bool
	cluster       string
}

// openStream returns once the first event, which must have this name, is decoded into greeting.
func (a *agent) openStream(ctx context.Context, r request, name string,
	greeting any) (*eventStream, *failure) {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &eventStream{agent: a, ctx: ctx, timeout: r.timeout}
	s.watchdog = time.AfterFunc(r.timeout, func() { cancel(errTimeout) })
	defer s.watchdog.Stop()
	r.cluster = &s.cluster
	body, failed := a.send(ctx, r)
	if failed != nil {
		cancel(nil)
		return nil, failed
	}
	context.AfterFunc(ctx, func() { body.Close() })
	s.lines = bufio.NewScanner(body)
	s.lines.Buffer(nil, answerBytesMax)
	first, data, failed := s.next()
	if failed != nil && (ctx.Err() != nil || s.lines.Err() != nil) {
		return nil, failed
	}
	if first != name || json.Unmarshal(data, greeting) != nil {
		return nil, a.stranger(http.StatusOK)
	}
	a.hasReached.Store(true)
	return s, nil
}

// isOutdated says whether the client has learnt an id that the stream's agent has not seen.
func (s *eventStream) isOutdated() bool { return !s.agent.cluster.has(s.cluster) }

// next returns the next event. Its data is valid until the next call.
func (s *eventStream) next() (name string, data []byte, failed *failure) {
	if s.hasHeartbeats {
		s.watchdog.Reset(s.timeout)
		defer s.watchdog.Stop()
	}
	for s.lines.Scan() {
		line := s.lines.Bytes()
		if rest, ok := bytes.CutPrefix(line, []byte("event: ")); ok {
			name = string(rest)
		} else if rest, ok := bytes.CutPrefix(line, []byte("data: ")); ok {
			return name, rest, nil
		} else if string(line) == heartbeatEvent {
			return heartbeatEvent, nil, nil
		} else if bytes.HasPrefix(line, []byte(heartbeatEvent)) {
			s.hasHeartbeats = true
		}
	}
	return "", nil, s.agent.broken(s.ctx, cmp.Or(s.lines.Err(), io.EOF))
}
