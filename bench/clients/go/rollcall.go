// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

//go:build !etcd

package main

import (
	"context"

	"rollcall.example/rollcall"
)

type rollcallSystem struct{ client *rollcall.Client }

func connect() system { return rollcallSystem{must(rollcall.New(rollcall.Config{}))} }

func (s rollcallSystem) lead(work func(token int64)) error {
	return s.client.Lead(context.Background(), "scheduler",
		func(_ context.Context, lease *rollcall.Lease) error {
			work(lease.Token())
			return nil
		})
}

func (s rollcallSystem) lockOnce(name string) error {
	return s.client.Lock(context.Background(), name,
		func(context.Context, *rollcall.Lease) error { return nil })
}
