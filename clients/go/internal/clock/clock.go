// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Package clock has deadlines that hold while the host sleeps, and when its clock is set back.
package clock

import (
	"sync/atomic"
	"time"
)

var start = time.Now()

// WallShift is added to the wall clock, in nanoseconds. Only the conformance driver sets it.
var WallShift atomic.Int64

// Moment is a reading of both clocks. The monotonic one may stop while the host sleeps.
type Moment struct {
	Monotonic, Wall time.Duration
}

// Now reads both clocks.
func Now() Moment {
	now := time.Now()
	return Moment{now.Sub(start), time.Duration(now.UnixNano() + WallShift.Load())}
}

// Add returns the moment that is d later.
func (m Moment) Add(d time.Duration) Moment {
	return Moment{m.Monotonic + d, m.Wall + d}
}

// Until returns the time left until either clock reaches the deadline.
func (m Moment) Until(deadline Moment) time.Duration {
	return min(deadline.Monotonic-m.Monotonic, deadline.Wall-m.Wall)
}
