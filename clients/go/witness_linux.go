// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	pidfdOpenCall = 434
	// tetherNumberMin is above the descriptors that shell scripts redirect.
	tetherNumberMin = 10
)

// tether is a pipe that hangs up when this process and the children that inherit it have ended.
var tether struct {
	sync.Mutex
	readingEnd int
	isOpen     bool
}

// openTether returns the reading end. Both ends stay open until the process ends.
func openTether() (int, error) {
	tether.Lock()
	defer tether.Unlock()
	if tether.isOpen {
		return tether.readingEnd, nil
	}
	var ends [2]int
	if err := syscall.Pipe2(ends[:], syscall.O_CLOEXEC); err != nil {
		return 0, os.NewSyscallError("pipe2", err)
	}
	defer syscall.Close(ends[1]) // the copy below survives an exec
	_, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(ends[1]), syscall.F_DUPFD,
		tetherNumberMin)
	if errno != 0 {
		syscall.Close(ends[0])
		return 0, os.NewSyscallError("fcntl", errno)
	}
	tether.readingEnd, tether.isOpen = ends[0], true
	return ends[0], nil
}

// sendDescriptors accepts the offer as "A witness in any namespace" in docs/http.md describes.
func sendDescriptors(ctx context.Context, a *agent, offer witnessOffer) error {
	pipe, err := openTether()
	if err != nil {
		return err
	}
	pidfd, _, errno := syscall.Syscall(pidfdOpenCall, uintptr(os.Getpid()), 0, 0)
	if errno != 0 {
		return fmt.Errorf("pidfd_open: %w; it needs Linux 5.3, and a seccomp profile that allows it",
			errno)
	}
	defer syscall.Close(int(pidfd))

	out, err := http.NewRequest(http.MethodPut,
		"http://localhost/v1/witnesses/"+url.PathEscape(offer.ID), nil)
	if err != nil {
		return err
	}
	socket := a.address
	if a.network != "unix" {
		// The token goes only to sockets that the user has named.
		socket = "@" + strings.TrimPrefix(offer.Socket, "@")
	} else if token := a.credentials.token(); token != "" {
		out.Header.Set("Authorization", "Bearer "+token)
	}
	connection, err := (&net.Dialer{Timeout: witnessTimeout}).DialContext(ctx, "unix", socket)
	if err != nil && a.network != "unix" {
		return fmt.Errorf("%w (%w)", errAgentElsewhere, err)
	} else if err != nil {
		return err
	}
	defer connection.Close()
	return askWithRights(connection.(*net.UnixConn), out, syscall.UnixRights(pipe, int(pidfd)))
}

// askWithRights sends the request and the descriptors in one message.
func askWithRights(connection *net.UnixConn, out *http.Request, rights []byte) error {
	var message bytes.Buffer
	if err := out.Write(&message); err != nil {
		return err
	}
	if err := connection.SetDeadline(time.Now().Add(witnessTimeout)); err != nil {
		return err
	}
	if _, _, err := connection.WriteMsgUnix(message.Bytes(), rights, nil); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(io.LimitReader(connection, 1<<16)), out)
	if err != nil || response.StatusCode == http.StatusOK {
		return err
	}
	var refusal struct{ Error errorDetail }
	if err := json.NewDecoder(response.Body).Decode(&refusal); err != nil {
		return fmt.Errorf("status %d: %w", response.StatusCode, err)
	}
	return fmt.Errorf("the agent says: %s", refusal.Error.Message)
}
