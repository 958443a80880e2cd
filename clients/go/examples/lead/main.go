// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"rollcall.example/rollcall"
)

func schedule(ctx context.Context, lease *rollcall.Lease) error {
	for lease.Check() == nil {
		fmt.Println("scheduling with token", lease.Token())
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil
		}
	}
	return nil
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	client, err := rollcall.New(rollcall.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	if err := client.Lead(ctx, "scheduler", schedule); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}
