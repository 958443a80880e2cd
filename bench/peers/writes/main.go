// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Writes what bench/agreement/requests.lua writes: to etcd with its own gRPC client, or to ZooKeeper.
// All clients share one pipelined connection, as the goroutines of a program do.
// Prints one JSON line.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"sort"
	"time"

	"github.com/samuel/go-zookeeper/zk"
	"go.etcd.io/etcd/clientv3"
)

const value = `{"address":"10.11.12.13:14150","ttl":"60s","meta":{"zone":"a","version":"1.4.2"}}`

const groups = 16

var everybody = zk.WorldACL(zk.PermAll)

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func openSession(address string) *zk.Conn {
	session, _, err := zk.Connect([]string{address}, 30*time.Second, zk.WithLogInfo(false))
	return must(session, err)
}

// Leaves ZooKeeper with empty groups, so that a warm JVM holds no more than a new cluster does.
func reset(session *zk.Conn) {
	for i := 0; i < groups; i++ {
		group := fmt.Sprintf("/g%d", i)
		names, _, err := session.Children(group)
		if err == zk.ErrNoNode {
			_, err = session.Create(group, nil, 0, everybody)
		}
		batch := []any{}
		for at, name := range must(names, err) {
			batch = append(batch, &zk.DeleteRequest{Path: group + "/" + name, Version: -1})
			if len(batch) == 500 || at == len(names)-1 {
				must(session.Multi(batch...))
				batch = nil
			}
		}
	}
}

// Returns a function that writes a new key, once the connection works.
func connect(system, address string) func(key string) {
	if system == "zookeeper" {
		session := openSession(address)
		must(session.Sync("/"))
		return func(key string) { must(session.Create(key, []byte(value), 0, everybody)) }
	}
	client := must(clientv3.NewFromURL(address))
	must(client.Get(context.Background(), "/"))
	return func(key string) { must(client.Put(context.Background(), key, value)) }
}

func putUntil(end time.Time, put func(key string), prefix string) []float64 {
	seconds := []float64{}
	for begin := time.Now(); begin.Before(end); begin = time.Now() {
		put(fmt.Sprintf("/g%d/%s-%d", len(seconds)%groups, prefix, len(seconds)))
		seconds = append(seconds, time.Since(begin).Seconds())
	}
	return seconds
}

func main() {
	system := flag.String("system", "etcd", "etcd or zookeeper")
	resets := flag.Bool("reset", false, "only empty the groups in ZooKeeper")
	port := flag.Int("port", 0, "the leader's client port on 127.0.0.1")
	clients := flag.Int("clients", 1, "puts in progress")
	prefix := flag.String("prefix", "", "makes the keys new")
	duration := flag.Duration("duration", time.Second, "how long to put")
	flag.Parse()
	address := fmt.Sprintf("127.0.0.1:%d", *port)
	if *resets {
		reset(openSession(address))
		return
	}
	put := connect(*system, address)
	begin, results, all := time.Now(), make(chan []float64), []float64{}
	for i := 0; i < *clients; i++ {
		own := fmt.Sprintf("%s-%d", *prefix, i)
		go func() { results <- putUntil(begin.Add(*duration), put, own) }()
	}
	for i := 0; i < *clients; i++ {
		all = append(all, <-results...)
	}
	took := time.Since(begin).Seconds()
	sort.Float64s(all)
	fmt.Printf(`{"requests":%d,"seconds":%f,"p99_ms":%f}`+"\n", len(all), took, all[len(all)*99/100]*1e3)
}
