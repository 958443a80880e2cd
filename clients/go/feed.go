// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	streamTimeout = 4 * time.Second
	// feedPause is the time until a failed watch is added again, or a failed bell is opened again.
	feedPause = time.Second
	// staleStayMin lets watches of services get their state even if every agent is stale.
	staleStayMin = 2 * time.Second
	// watchChangesMax keeps a request below 64 KiB, even if JSON doubles the size of each name.
	watchChangesMax = 100
)

// errReopen ends a stream through no fault of its agent.
var errReopen = errors.New("the stream is no longer needed here")

// feed keeps one shared stream open at the current agent while anything needs it. The stream
// carries all watches, and is the bell of all holds.
type feed struct {
	session *session

	mu        sync.Mutex
	isRunning bool
	stream    *sharedStream // nil until the agent has named it
	watches   map[int64]*watch
	lastKey   int64
}

type watch struct {
	Key   int64  `json:"key"`
	Type  string `json:"type"`
	Name  string `json:"name"`
	Since int64  `json:"since,omitempty"`
	// Neither callback may block. After onRefusal, the watch is removed.
	onEvent   func(name string, data []byte) error
	onRefusal func(error)
	// refusedBy has the agents that have refused it since its last state.
	refusedBy []*agent
}

type sharedStream struct {
	ID     string
	agent  *agent
	opened time.Time
	ctx    context.Context
	end    context.CancelCauseFunc
	// added has the keys that the agent has been given, and is guarded by the feed's mutex.
	added   map[int64]bool
	changed chan struct{}
}

func (s *sharedStream) wake() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

func (f *feed) open() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.isRunning {
		f.isRunning = true
		go f.run()
	}
}

func (f *feed) add(w *watch) (remove func()) {
	f.changeWatches(func() {
		f.lastKey++
		w.Key, f.watches[f.lastKey] = f.lastKey, w
	})
	f.open()
	return func() { f.changeWatches(func() { delete(f.watches, w.Key) }) }
}

func (f *feed) changeWatches(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if change(); f.stream != nil {
		f.stream.wake()
	}
}

func (f *feed) hasWatches() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.watches) > 0
}

func (f *feed) bellAt(a *agent) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stream == nil || f.stream.agent != a {
		return ""
	}
	return f.stream.ID
}

func (f *feed) onUnknown(id string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s := f.stream; s != nil && s.ID == id {
		s.end(errors.New("it " + unknownStream))
	}
}

func (f *feed) keepsRunning() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stream = nil
	f.isRunning = f.session.ctx.Err() == nil && (len(f.watches) > 0 || f.session.hasHolds())
	return f.isRunning
}

func (f *feed) run() {
	var tried attempts
	for f.keepsRunning() {
		began, pause := time.Now(), retryInterval
		failed := f.follow(&tried)
		f.changeWatches(func() { f.stream = nil })
		if failed != nil && f.hasWatches() {
			f.onFailure(failed, &tried)
		} else if failed != nil {
			// Holds choose their agent by their calls, and go on without a bell.
			tried, pause = nil, feedPause
		}
		sleep(f.session.ctx, pause-time.Since(began))
	}
}

func (f *feed) onFailure(failed *failure, tried *attempts) {
	f.session.agents.leave(failed.agent)
	round := tried.add(failed, len(f.session.agents.all))
	switch {
	case round == nil:
	case round.isRefusal:
		f.changeWatches(func() {
			for key, w := range f.watches {
				delete(f.watches, key)
				w.onRefusal(round.detailedError)
			}
		})
	default:
		f.warn(round)
	}
}

func (f *feed) warn(failed *failure) {
	f.session.log.warnRarely("watches may be out of date; still trying", failed.detailedError)
}

// follow reads one stream to its end. It returns nil if that was not the agent's fault.
func (f *feed) follow(tried *attempts) *failure {
	agent, visit := f.session.agents.pick(*tried)
	s := &sharedStream{agent: agent, opened: time.Now(), added: map[int64]bool{},
		changed: make(chan struct{}, 1)}
	s.ctx, s.end = context.WithCancelCause(f.session.ctx)
	defer s.end(nil)
	defer context.AfterFunc(visit, func() { s.end(errReopen) })()

	events, failed := agent.openStream(s.ctx, request{pool: otherPool, method: http.MethodGet,
		path: "/v1/watches", timeout: streamTimeout, wantsHeartbeats: true}, "stream", s)
	if failed == nil {
		f.changeWatches(func() { f.stream = s })
		go f.sendChanges(s)
		for _, h := range f.session.allHolds() {
			h.ring()
		}
		failed = f.read(s, events, tried)
	}
	if cause := context.Cause(s.ctx); errors.Is(cause, errReopen) || f.session.ctx.Err() != nil {
		return nil
	} else if refusal, ok := cause.(*failure); ok {
		return refusal
	}
	return failed
}

func (f *feed) read(s *sharedStream, events *eventStream, tried *attempts) *failure {
	var key int64
	for {
		name, data, failed := events.next()
		if failed != nil {
			return failed
		}
		if events.isOutdated() {
			s.end(errReopen)
			return nil
		}
		var err error
		switch name {
		case heartbeatEvent:
			if !f.hasWatches() && !f.session.hasHolds() {
				s.end(errReopen)
			}
		case "bell":
			var ring struct{ IDs []string }
			err = json.Unmarshal(data, &ring)
			for _, id := range ring.IDs {
				if h := f.session.find(id); h != nil {
					h.ring()
				}
			}
		case "stale":
			var detail errorDetail
			err = json.Unmarshal(data, &detail)
			f.onStale(s, s.agent.failureOf(http.StatusServiceUnavailable, detail))
		case "watch":
			*tried = nil
			key, err = f.onMark(s, data)
		default:
			f.mu.Lock()
			w := f.watches[key]
			f.mu.Unlock()
			if w != nil {
				err = w.onEvent(name, data)
			}
		}
		if err != nil {
			return s.agent.broken(s.ctx, err)
		}
	}
}

// onMark returns the key that the following events belong to.
func (f *feed) onMark(s *sharedStream, data []byte) (int64, error) {
	var mark struct {
		Key    int64
		Ended  bool
		Status int
		Error  errorDetail
	}
	if err := json.Unmarshal(data, &mark); err != nil {
		return 0, err
	}
	f.mu.Lock()
	w := f.watches[mark.Key]
	if mark.Ended {
		delete(s.added, mark.Key)
		time.AfterFunc(feedPause, s.wake)
	}
	f.mu.Unlock()
	switch {
	case w == nil:
	case !mark.Ended:
		w.refusedBy = nil
	case mark.Status != 0:
		f.onWatchFailure(s, w, s.agent.failureOf(mark.Status, mark.Error))
	}
	return mark.Key, nil
}

func (f *feed) onWatchFailure(s *sharedStream, w *watch, failed *failure) {
	if failed.isRefusal && !slices.Contains(w.refusedBy, s.agent) {
		w.refusedBy = append(w.refusedBy, s.agent)
	}
	if failed.kind != ErrInvalid && len(w.refusedBy) < len(f.session.agents.all) {
		f.onStale(s, failed)
		return
	}
	f.changeWatches(func() { delete(f.watches, w.Key) })
	w.onRefusal(failed.detailedError)
}

// onStale takes the watches to another agent, which may serve them better.
func (f *feed) onStale(s *sharedStream, why *failure) {
	if !f.hasWatches() {
		return
	}
	f.warn(why)
	if time.Since(s.opened) > staleStayMin {
		f.session.agents.leave(s.agent)
	}
}

type watchChanges struct {
	Add    []*watch `json:"add,omitempty"`
	Remove []int64  `json:"remove,omitempty"`
}

// sendChanges keeps the stream's watches at the agent the same as the feed's.
func (f *feed) sendChanges(s *sharedStream) {
	for s.ctx.Err() == nil {
		changes := f.takeChanges(s)
		if len(changes.Add)+len(changes.Remove) == 0 {
			select {
			case <-s.changed:
			case <-s.ctx.Done():
			}
			continue
		}
		failed := s.agent.ask(s.ctx, request{pool: otherPool, method: http.MethodPatch,
			path: "/v1/watches/" + s.ID, body: encode(changes), timeout: streamTimeout}, json.Valid)
		switch {
		case failed == nil || s.ctx.Err() != nil:
		case failed.code == "too-many-watches": // the other watches go on
			f.changeWatches(func() {
				for _, w := range changes.Add {
					delete(s.added, w.Key)
				}
			})
			f.onStale(s, failed)
			sleep(s.ctx, feedPause)
		default:
			s.end(failed)
		}
	}
}

func (f *feed) takeChanges(s *sharedStream) (changes watchChanges) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for key := range s.added {
		if f.watches[key] == nil && len(changes.Remove) < watchChangesMax {
			delete(s.added, key)
			changes.Remove = append(changes.Remove, key)
		}
	}
	for key, w := range f.watches {
		if !s.added[key] && len(changes.Add) < watchChangesMax {
			s.added[key] = true
			changes.Add = append(changes.Add, w)
		}
	}
	return changes
}
