// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"cmp"
	"log/slog"
	"sync"
	"time"
)

const repeatWarningAfter = 30 * time.Second

// logger reports the errors that no call returns.
type logger struct {
	out *slog.Logger // nil for slog's default

	mu       sync.Mutex
	warnedAt map[topic]time.Time
}

type topic struct {
	message string
	kind    error
}

func (l *logger) warn(message string, attributes ...any) {
	cmp.Or(l.out, slog.Default()).Warn("rollcall: "+message, attributes...)
}

// warnRarely skips a message that was logged a moment ago with the same kind of error, so the
// message must be a constant. It does not block, because a slow log must not delay a renewal.
func (l *logger) warnRarely(message string, err *detailedError, attributes ...any) {
	key := topic{message: message}
	if err != nil {
		key.kind, attributes = err.kind, append(attributes, "error", err.message)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.warnedAt[key]) < repeatWarningAfter {
		return
	}
	if l.warnedAt == nil {
		l.warnedAt = map[topic]time.Time{}
	}
	l.warnedAt[key] = time.Now()
	go l.warn(message, attributes...)
}
