// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

//go:build etcd

package main

import (
	"context"
	"os"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

// etcdSystem shares one session among all locks, which saves etcd a write for each.
type etcdSystem struct{ session *concurrency.Session }

func connect() system {
	client := must(clientv3.NewFromURL(os.Getenv("SERVER")))
	return etcdSystem{must(concurrency.NewSession(client, concurrency.WithTTL(10)))}
}

func (s etcdSystem) lead(work func(token int64)) error {
	election := concurrency.NewElection(s.session, "/scheduler")
	err := election.Campaign(context.Background(), must(os.Hostname()))
	if err == nil {
		work(election.Rev())
	}
	return err
}

func (s etcdSystem) lockOnce(name string) error {
	mutex := concurrency.NewMutex(s.session, "/"+name)
	if err := mutex.Lock(context.Background()); err != nil {
		return err
	}
	return mutex.Unlock(context.Background())
}
