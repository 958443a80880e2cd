// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"os"
	"strings"
	"sync/atomic"
)

const (
	tokenBytesMax = 4 << 10
	pemBytesMax   = 4 << 20
)

// credentials reads the token and the certificates anew for each use, so that they can be
// rotated. While a file is unusable, the last good value stays.
type credentials struct {
	tokenSource, caFile, certFile, certKeyFile string

	lastToken atomic.Pointer[string]
	lastTLS   atomic.Pointer[tls.Config]
}

func newCredentials(config Config) (*credentials, error) {
	c := &credentials{
		tokenSource: cmp.Or(config.Token, os.Getenv("ROLLCALL_TOKEN")),
		caFile:      cmp.Or(config.CAFile, os.Getenv("ROLLCALL_CA_FILE")),
		certFile:    cmp.Or(config.CertFile, os.Getenv("ROLLCALL_CERT_FILE")),
		certKeyFile: cmp.Or(config.CertKeyFile, os.Getenv("ROLLCALL_CERT_KEY_FILE")),
	}
	return c, errors.Join(c.loadToken(), c.loadTLS())
}

func (c *credentials) token() string {
	_ = c.loadToken()
	return *c.lastToken.Load()
}

func (c *credentials) tlsConfig(host string) *tls.Config {
	_ = c.loadTLS()
	config := c.lastTLS.Load().Clone()
	config.ServerName = host
	return config
}

func (c *credentials) loadToken() error {
	token, origin := c.tokenSource, "the API token"
	file, isFile := strings.CutPrefix(token, "@")
	if isFile {
		text, err := readHead(file, tokenBytesMax+1)
		if err != nil {
			return newError(ErrInvalid, "cannot read the API token: %v", err)
		}
		token, _, _ = strings.Cut(strings.TrimPrefix(string(text), "\ufeff"), "\n")
		origin = "the first line of " + file
	}
	token = strings.TrimSpace(token)
	isOdd := func(r rune) bool { return r <= ' ' || r > '~' }
	if (isFile && token == "") || len(token) > tokenBytesMax || strings.ContainsFunc(token, isOdd) {
		return newError(ErrInvalid, "%s must be one word of ASCII characters", origin)
	}
	c.lastToken.Store(&token)
	return nil
}

func (c *credentials) loadTLS() error {
	config := &tls.Config{}
	if c.caFile != "" {
		pem, err := readHead(c.caFile, pemBytesMax)
		if err != nil {
			return newError(ErrInvalid, "cannot read the CA file: %v", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return newError(ErrInvalid, "the CA file %s has no certificate in PEM", c.caFile)
		}
	}
	if c.certFile != "" || c.certKeyFile != "" {
		chain, chainErr := readHead(c.certFile, pemBytesMax)
		key, keyErr := readHead(c.certKeyFile, pemBytesMax)
		pair, pairErr := tls.X509KeyPair(chain, key)
		if err := cmp.Or(chainErr, keyErr, pairErr); err != nil {
			return newError(ErrInvalid, "cannot use the client certificate %q with the key %q: %v",
				c.certFile, c.certKeyFile, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	c.lastTLS.Store(config)
	return nil
}

func readHead(name string, bytes int64) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, bytes))
}
