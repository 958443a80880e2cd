// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// answerBytesMax leaves room for 256 answers with 4,096 grants each.
	answerBytesMax = 64 << 20
	connectTimeout = 5 * time.Second
	// idleTimeout is shorter than the agent's, so that no request meets a closing connection.
	idleTimeout          = 30 * time.Second
	lookupConnectionsMax = 4
	addressHint          = "check that an agent runs there, and Config.Agents or ROLLCALL_HTTP"
)

// pool names a set of connections. No request waits for one of another pool.
type pool int

const (
	joinPool pool = iota
	releasePool
	renewalPool
	lookupPool
	otherPool
	poolCount
)

var tcpAddress = regexp.MustCompile(
	`^(?:http(s?)://)?(?:([\w.-]+)|\[([0-9a-fA-F:.]+)\])(?::(\d{1,5}))?/?$`)

// agent makes HTTP requests to one address.
type agent struct {
	name             string // as the user has written it
	network, address string
	tlsHost          string // empty without TLS
	credentials      *credentials
	cluster          *ownCluster
	// hasReached says whether any agent of this client has ever answered.
	hasReached *atomic.Bool
	// isRemote says whether the latest connection has left this network namespace.
	isRemote atomic.Bool
	pools    [poolCount]*http.Transport
}

func newAgent(name string, credentials *credentials, hasReached *atomic.Bool) (*agent, error) {
	a := &agent{name: name, credentials: credentials, hasReached: hasReached}
	if path, ok := strings.CutPrefix(name, "unix:"); ok && path != "" {
		a.network, a.address = "unix", path
	} else if parts := tcpAddress.FindStringSubmatch(name); parts != nil {
		host, port := parts[2]+parts[3], cmp.Or(parts[4], "7480")
		if number, _ := strconv.Atoi(port); number >= 1 && number <= 65535 {
			a.network, a.address = "tcp", net.JoinHostPort(host, port)
		}
		if parts[1] == "s" {
			a.tlsHost = host
		}
	}
	if a.network == "" {
		return nil, newError(ErrInvalid,
			"found the agent %q; allowed: HOST:PORT, https://HOST:PORT or unix:PATH", name)
	}
	for i := range a.pools {
		a.pools[i] = &http.Transport{DialContext: a.dial, IdleConnTimeout: idleTimeout,
			MaxIdleConnsPerHost: lookupConnectionsMax, DisableCompression: true}
	}
	a.pools[lookupPool].MaxConnsPerHost = lookupConnectionsMax
	return a, nil
}

func (a *agent) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: connectTimeout}
	connect := dialer.DialContext
	if a.tlsHost != "" {
		secure := &tls.Dialer{NetDialer: dialer, Config: a.credentials.tlsConfig(a.tlsHost)}
		connect = secure.DialContext
	}
	connection, err := connect(ctx, a.network, a.address)
	if err != nil {
		return nil, err
	}
	own, _ := connection.LocalAddr().(*net.TCPAddr)
	if peer, _ := connection.RemoteAddr().(*net.TCPAddr); peer != nil && own != nil {
		a.isRemote.Store(!peer.IP.IsLoopback() && !peer.IP.Equal(own.IP))
	}
	return connection, nil
}

func (a *agent) disconnect() {
	for _, transport := range a.pools {
		transport.CloseIdleConnections()
	}
}

// reconnect lets the pool's next request reach another agent, if a load balancer has this address.
func (a *agent) reconnect(p pool) { a.pools[p].CloseIdleConnections() }

type request struct {
	pool         pool
	method, path string
	body         []byte
	// timeout covers the whole answer, or the first event of a stream.
	timeout         time.Duration
	wantsHeartbeats bool
	// isStale, unless it is nil, is set to whether the agent says that it may be cut off.
	isStale *bool
	// cluster, unless it is nil, is set to the id under which the agent has served the request.
	cluster *string
}

var errTimeout = errors.New("timed out")

// ask gives the answer's body to decode, which says whether that is what an agent would send.
func (a *agent) ask(ctx context.Context, r request, decode func([]byte) bool) *failure {
	ctx, cancel := context.WithTimeoutCause(ctx, r.timeout, errTimeout)
	defer cancel()
	body, failed := a.send(ctx, r)
	if failed != nil {
		return failed
	}
	defer body.Close()
	data, err := io.ReadAll(io.LimitReader(body, answerBytesMax))
	if err != nil {
		return a.broken(ctx, err)
	}
	if !decode(data) {
		return a.stranger(http.StatusOK)
	}
	a.hasReached.Store(true)
	return nil
}

// send returns the body of an answer with the status 200.
func (a *agent) send(ctx context.Context, r request) (io.ReadCloser, *failure) {
	// The TLS handshake lies between these two.
	var isAccepted, isConnected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		ConnectDone: func(_, _ string, err error) { isAccepted.CompareAndSwap(false, err == nil) },
		GotConn:     func(httptrace.GotConnInfo) { isConnected.Store(true) }})
	host := a.address
	if a.network == "unix" {
		host = "localhost"
	}
	// The scheme is always http, because dial adds TLS.
	out, err := http.NewRequestWithContext(ctx, r.method, "http://"+host+r.path,
		bytes.NewReader(r.body))
	if err != nil {
		return nil, a.broken(ctx, err)
	}
	if token := a.credentials.token(); token != "" {
		out.Header.Set("Authorization", "Bearer "+token)
	}
	if r.wantsHeartbeats {
		out.Header.Set("X-Rollcall-Heartbeat", "1s")
	}
	asked := a.cluster.begin(a)
	if asked.sent != "" {
		out.Header.Set(clusterHeader, asked.sent)
	}
	response, err := a.pools[r.pool].RoundTrip(out)
	if err != nil {
		a.cluster.accepts(asked, 0, "")
		return nil, a.unanswered(ctx, err, isAccepted.Load(), isConnected.Load())
	}
	told := response.Header.Get(clusterHeader)
	if !a.cluster.accepts(asked, response.StatusCode, told) {
		response.Body.Close()
		return nil, a.unavailable("the agent at %s belongs to another cluster", a.name)
	}
	if r.cluster != nil {
		*r.cluster = cmp.Or(told, asked.sent)
	}
	if r.isStale != nil {
		*r.isStale = response.Header.Get("X-Rollcall-Stale") != ""
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	var refusal struct{ Error errorDetail }
	data, err := io.ReadAll(io.LimitReader(response.Body, answerBytesMax))
	if err != nil {
		return nil, a.broken(ctx, err)
	}
	if json.Unmarshal(data, &refusal) != nil || refusal.Error.Code == "" {
		return nil, a.stranger(response.StatusCode)
	}
	a.hasReached.Store(true)
	if isOtherCluster(refusal.Error.Code) {
		a.cluster.onRefusal(asked, told, refusal.Error)
	}
	return nil, a.failureOf(response.StatusCode, refusal.Error)
}

func (a *agent) unanswered(ctx context.Context, err error, isAccepted, isConnected bool) *failure {
	var untrusted *tls.CertificateVerificationError
	var operation *net.OpError
	if errors.As(err, &untrusted) || (errors.As(err, &operation) && operation.Op == "remote error") {
		return &failure{agent: a, isRefusal: true, detailedError: newError(ErrDenied,
			"TLS with the agent at %s has failed (%v); check the CA file and the client certificate",
			a.name, err)}
	}
	if isConnected || (isAccepted && errors.Is(context.Cause(ctx), errTimeout)) {
		f := a.broken(ctx, err)
		f.isUnsent = !isConnected
		return f
	}
	f := a.unavailable("cannot connect to %s (%v); %s",
		a.name, cmp.Or(context.Cause(ctx), err), addressHint)
	// Until an agent has answered, a wrong address is likelier than an outage.
	f.isUnsent, f.isRefusal = true, !a.hasReached.Load()
	return f
}

func (a *agent) broken(ctx context.Context, err error) *failure {
	return a.unavailable("the agent at %s does not answer (%v)",
		a.name, cmp.Or(context.Cause(ctx), err))
}

// stranger is the failure for an answer that no agent would give. A proxy may give one with 5xx.
func (a *agent) stranger(status int) *failure {
	f := a.unavailable("the server at %s does not answer like an agent (status %d); %s",
		a.name, status, addressHint)
	f.isRefusal = status < 500 && !a.hasReached.Load()
	return f
}

// encode is for values that always have a JSON form. It at most doubles the size of a name.
func encode(value any) []byte {
	var data bytes.Buffer
	encoder := json.NewEncoder(&data)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)
	return bytes.TrimSpace(data.Bytes())
}

func durationText(d time.Duration) string {
	return strconv.FormatInt(d.Milliseconds(), 10) + "ms"
}
