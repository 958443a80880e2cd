// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// Puts what bench/agreement/requests.lua puts, with etcd's own gRPC client. All clients share one
// connection, as the goroutines of a program do. Prints one JSON line.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"sort"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const value = `{"address":"10.11.12.13:14150","ttl":"60s","meta":{"zone":"a","version":"1.4.2"}}`

func putUntil(end time.Time, client *clientv3.Client, prefix string) []float64 {
	seconds := []float64{}
	for begin := time.Now(); begin.Before(end); begin = time.Now() {
		key := fmt.Sprintf("/g%d/%s-%d", len(seconds)%16, prefix, len(seconds))
		if _, err := client.Put(context.Background(), key, value); err != nil {
			log.Fatal(err)
		}
		seconds = append(seconds, time.Since(begin).Seconds())
	}
	return seconds
}

func main() {
	port := flag.Int("port", 0, "the leader's client port on 127.0.0.1")
	clients := flag.Int("clients", 1, "puts in progress")
	prefix := flag.String("prefix", "", "makes the keys new")
	duration := flag.Duration("duration", time.Second, "how long to put")
	flag.Parse()
	client, err := clientv3.NewFromURL(fmt.Sprintf("127.0.0.1:%d", *port))
	if err != nil {
		log.Fatal(err)
	}
	begin, results, all := time.Now(), make(chan []float64), []float64{}
	for i := 0; i < *clients; i++ {
		own := fmt.Sprintf("%s-%d", *prefix, i)
		go func() { results <- putUntil(begin.Add(*duration), client, own) }()
	}
	for i := 0; i < *clients; i++ {
		all = append(all, <-results...)
	}
	took := time.Since(begin).Seconds()
	sort.Float64s(all)
	fmt.Printf(`{"requests":%d,"seconds":%f,"p99_ms":%f}`+"\n", len(all), took, all[len(all)*99/100]*1e3)
}
