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

	"rollcall.example/rollcall"
)

func consume(ctx context.Context, lease *rollcall.Lease) error {
	fmt.Println("starting shard", lease.Shard(), "with token", lease.Token())
	<-ctx.Done()
	return save(context.WithoutCancel(ctx), lease)
}

func save(ctx context.Context, lease *rollcall.Lease) error {
	if err := lease.Check(); err != nil {
		return err
	}
	fmt.Println("saving shard", lease.Shard())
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

	err = client.Shards(ctx, "clicks", 12, consume, rollcall.WithAddress(os.Args[1]))
	if ctx.Err() == nil {
		log.Fatal(err)
	}
}
