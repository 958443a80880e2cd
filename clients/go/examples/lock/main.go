// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
package main

import (
	"context"
	"errors"
	"fmt"
	"log"

	"rollcall.example/rollcall"
)

func bill(ctx context.Context, lease *rollcall.Lease) error {
	for _, customer := range []string{"ada", "bob"} {
		if err := lease.Check(); err != nil {
			return err
		}
		fmt.Println("billing", customer, "with token", lease.Token())
	}
	return nil
}

func main() {
	client, err := rollcall.New(rollcall.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	err = client.TryLock(context.Background(), "invoices", bill)
	if errors.Is(err, rollcall.ErrHeld) {
		fmt.Println("skipped:", err)
	} else if err != nil {
		log.Fatal(err)
	}
}
