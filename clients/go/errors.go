// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// Test for these with [errors.Is]. The error that you get has a message with the details.
var (
	// ErrHeld means that an agent has answered that others hold the lock.
	ErrHeld = errors.New("rollcall: the lock is held")
	// ErrUnavailable means that no agent could be asked. The lock may well be free.
	ErrUnavailable = errors.New("rollcall: no agent is available")
	// ErrLost means that a lease has ended, so another process may be doing its work.
	ErrLost = errors.New("rollcall: the lease is lost")
	// ErrAsked is the [context.Cause] of a shard's work when another worker should get the shard.
	// The lease stays valid until the work returns.
	ErrAsked = errors.New("rollcall: another worker should get this shard")
	// ErrInvalid means that a name, an option or the configuration is not allowed.
	ErrInvalid = errors.New("rollcall: a value is not allowed")
	// ErrDenied means that the API token or a certificate is refused.
	ErrDenied = errors.New("rollcall: access is denied")
	// ErrConflict means that the group has plain members, another limit or another number of
	// shards, that a service's id is taken, or that the cluster is at one of its limits.
	ErrConflict = errors.New("rollcall: the cluster refuses this")
	// ErrTooOld means that the agents must be upgraded. The message names the version.
	ErrTooOld = errors.New("rollcall: the agent is too old")
	// ErrClosed means that the client is closed.
	ErrClosed = errors.New("rollcall: the client is closed")
)

// errClosing is why Close stops the work. It differs from the error of a call within that work.
var errClosing = newError(ErrClosed, "the client is being closed")

const unknownStream = "does not know this client's stream; it has restarted, or is behind a load balancer"

// detailedError is one of the errors above, with a message of its own.
type detailedError struct {
	kind    error
	message string
}

func newError(kind error, format string, values ...any) *detailedError {
	return &detailedError{kind, fmt.Sprintf(format, values...)}
}

func (e *detailedError) Error() string { return "rollcall: " + e.message }
func (e *detailedError) Unwrap() error { return e.kind }

// failure is the outcome of one attempt at one agent.
type failure struct {
	*detailedError
	agent *agent
	code  string // of the agent's error, if there is one
	// isRefusal means that it is useless to ask this agent again, and isFinal that it is useless
	// to ask any.
	isRefusal, isFinal bool
	// isUnsent means that the request has had no effect, as without a connection.
	isUnsent bool
}

type errorDetail struct {
	Code, Message string
}

func (a *agent) unavailable(format string, values ...any) *failure {
	return &failure{detailedError: newError(ErrUnavailable, format, values...), agent: a}
}

// failureOf translates an error that the agent has sent.
func (a *agent) failureOf(status int, detail errorDetail) *failure {
	f := a.unavailable("the agent at %s says: %s", a.name, detail.Message)
	f.code = detail.Code
	switch {
	case status < 400 || status >= 500 || status == http.StatusRequestTimeout:
	case isOtherCluster(detail.Code):
		f.isUnsent = true
	case detail.Code == "unknown-stream":
		f.message = "the agent at " + a.name + " " + unknownStream
	case detail.Code == "unknown-path":
		return a.tooOld("0.4.0")
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		f.kind, f.isRefusal = ErrDenied, true
		f.message += " (the API token comes from Config.Token or ROLLCALL_TOKEN)"
	case status == http.StatusConflict && strings.HasPrefix(detail.Message, "needs-upgrade:"):
		f.kind, f.isRefusal = ErrTooOld, true
	case status == http.StatusConflict:
		f.kind, f.isRefusal = ErrConflict, true
	default:
		f.kind, f.isRefusal = ErrInvalid, true
	}
	return f
}

func (a *agent) tooOld(version string) *failure {
	err := newError(ErrTooOld, "the agent at %s is too old; upgrade it to %s or later",
		a.name, version)
	return &failure{detailedError: err, agent: a, isRefusal: true}
}

// lacksMajority is false for nil.
func (f *failure) lacksMajority() bool {
	return f != nil && (f.code == "no-quorum" || f.code == "timeout")
}
