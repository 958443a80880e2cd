// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// This program is built once for rollcall, and once with the tag etcd. Both read the server's
// address from the environment.
//
//	PROGRAM lead                     prints a token once it leads
//	PROGRAM locks CALLERS DURATION   prints how many free locks it takes and releases in a second
package main

import (
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// system has the same ttl, 10 s, for all leases.
type system interface {
	// lead calls work with its token.
	lead(work func(token int64)) error
	// lockOnce returns when the lock has been taken and its release is stored.
	lockOnce(name string) error
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// locksPerSecond gives each caller a lock of its own.
func locksPerSecond(s system, callers int, duration time.Duration) float64 {
	var count atomic.Int64
	var running sync.WaitGroup
	begin := time.Now()
	for caller := 0; caller < callers; caller++ {
		running.Add(1)
		go func(name string) {
			defer running.Done()
			for time.Since(begin) < duration {
				check(s.lockOnce(name))
				count.Add(1)
			}
		}(fmt.Sprintf("customer-%06d", caller))
	}
	running.Wait()
	return float64(count.Load()) / time.Since(begin).Seconds()
}

func main() {
	s := connect()
	if os.Args[1] == "lead" {
		check(s.lead(func(token int64) {
			fmt.Println("scheduling with token", token)
			time.Sleep(time.Hour)
		}))
		return
	}
	callers := must(strconv.Atoi(os.Args[2]))
	locksPerSecond(s, callers, 200*time.Millisecond) // opens the connections
	fmt.Println("rate", locksPerSecond(s, callers, must(time.ParseDuration(os.Args[3]))))
}
