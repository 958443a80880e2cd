// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"net/http"

	"rollcall.example/rollcall"
)

func main() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	go http.Serve(listener, http.NotFoundHandler())

	client, err := rollcall.New(rollcall.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	ctx, port := context.Background(), listener.Addr().(*net.TCPAddr).Port
	service := rollcall.Service{Name: "hello", Address: "127.0.0.1", Port: port}
	serving, err := client.Serve(ctx, service)
	if err != nil {
		log.Fatal(err)
	}
	defer serving.Close()

	for instances, err := range client.WatchService(ctx, "hello") {
		if err != nil {
			log.Fatal(err)
		}
		for _, instance := range instances {
			fmt.Println("hello is at", instance.HostPort())
		}
	}
}
