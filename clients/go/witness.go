// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"time"
)

const (
	witnessTimeout = 2 * time.Second
	// The pause before the next attempt doubles until the first agent watches the leases.
	witnessPauseMin, witnessPauseMax = 2 * time.Second, time.Minute
)

var errAgentElsewhere = errors.New("the first agent is on another host or in another network " +
	"namespace; on the same host, set its http-socket and connect to unix:PATH")

type witnessOffer struct{ ID, Socket string }

// witness has the first agent watch this process, and brings the client back to that agent.
type witness struct {
	session *session
	first   *agent

	mu                sync.Mutex
	id                string
	pause             time.Duration
	isBusy, hasWarned bool
}

// obstacle says why the first agent can never watch this process, or is nil.
func (w *witness) obstacle() error {
	if runtime.GOOS != "linux" {
		return errors.New("a witness needs Linux")
	}
	if w.first.isRemote.Load() {
		return errAgentElsewhere
	}
	return nil
}

func (w *witness) isAt(a *agent) bool { return a == w.first && w.obstacle() == nil }

// idAt returns the id under which that agent may know this process, or "".
func (w *witness) idAt(a *agent) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if a != w.first {
		return ""
	}
	return w.id
}

// onReply follows each answered request in which a hold wants a witness.
func (w *witness) onReply(a *agent, sentID string, offer *witnessOffer) {
	if err := w.obstacle(); err != nil {
		w.warnOnce(err)
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.isBusy:
	case a != w.first:
		w.start(w.returnToFirst)
	case offer == nil:
		w.pause, w.hasWarned = witnessPauseMin, false
	case sentID == w.id: // any other offer is out of date
		w.start(func(pause time.Duration) { w.accept(*offer, pause) })
	}
}

// start runs a step in the background. The holds then call again, which shows whether it has helped.
func (w *witness) start(step func(pause time.Duration)) {
	pause := w.pause
	w.isBusy, w.pause = true, min(2*pause, witnessPauseMax)
	go func() {
		step(pause)
		w.mu.Lock()
		w.isBusy = false
		w.mu.Unlock()
		for _, h := range w.holds() {
			h.ring()
		}
	}()
}

func (w *witness) accept(offer witnessOffer, pause time.Duration) {
	err := sendDescriptors(w.session.ctx, w.first, offer)
	w.mu.Lock()
	w.id = offer.ID // also after an error, because only the answer may be lost
	w.mu.Unlock()
	if err != nil {
		w.warnOnce(err)
		sleep(w.session.ctx, pause)
	}
}

func (w *witness) returnToFirst(pause time.Duration) {
	if pause > 2*witnessPauseMin {
		w.warnOnce(fmt.Errorf("the agent at %s is ready, but keeps failing or refusing the calls "+
			"of this client; its log says why", w.first.name))
	}
	probe := request{pool: otherPool, method: http.MethodGet, path: "/readyz?for=serving",
		timeout: witnessTimeout}
	for ; sleep(w.session.ctx, pause) && len(w.holds()) > 0; pause = witnessPauseMin {
		failed := w.first.ask(w.session.ctx, probe, json.Valid)
		if failed == nil {
			w.session.agents.returnToFirst()
			return
		}
		w.warnOnce(errors.New(failed.message))
	}
}

// holds returns those that want a witness.
func (w *witness) holds() []*hold {
	return slices.DeleteFunc(w.session.allHolds(),
		func(h *hold) bool { return !h.state.terms.wantsWitness })
}

func (w *witness) warnOnce(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.hasWarned && w.session.ctx.Err() == nil {
		w.hasWarned = true
		go w.session.log.warn("this process has no witness, so after a crash its successor waits "+
			"for the ttl", "error", err.Error())
	}
}
