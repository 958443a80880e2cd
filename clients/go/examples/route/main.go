// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"rollcall.example/rollcall"
)

func main() {
	client, err := rollcall.New(rollcall.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	for shards, err := range client.WatchShards(context.Background(), "clicks") {
		if err != nil {
			log.Fatal(err)
		}
		if owner := shards.OwnerOf(os.Args[1]); owner != nil {
			fmt.Println(os.Args[1], "goes to", owner.Address)
		}
	}
}
