package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"github.com/payhub/payhub/internal/platform/network"
)

const (
	loginTimeout = 30 * time.Second
	// idleTimeout lets the fetches that follow a listing share its login, because banks limit logins.
	idleTimeout = 10 * time.Second
)

// Login says how to reach an SSH server.
type Login struct {
	Address, User                    string
	Password, PrivateKey, Passphrase string
	// HostKeys are the only keys that the server may have, each as a line of a .pub or known_hosts file.
	HostKeys []string
	// KeyExchanges is empty for the defaults of package ssh.
	KeyExchanges []string
}

func (l Login) config() (*ssh.ClientConfig, error) {
	if _, _, err := net.SplitHostPort(l.Address); err != nil {
		return nil, errors.New("address must be a host with its port, such as sftp.bank.example:22")
	}
	if l.User == "" || l.Password+l.PrivateKey == "" {
		return nil, errors.New("user is required, with privateKey or password")
	}
	config := &ssh.ClientConfig{User: l.User}
	supported := ssh.SupportedAlgorithms().KeyExchanges
	for _, name := range l.KeyExchanges {
		if !slices.Contains(supported, name) { // Package ssh would skip it in silence.
			return nil, fmt.Errorf("keyExchanges has %q, which is not one of %s", name, strings.Join(supported, ", "))
		}
		config.KeyExchanges = append(config.KeyExchanges, name)
	}
	if l.PrivateKey != "" {
		signer, err := ssh.ParsePrivateKey([]byte(l.PrivateKey))
		if l.Passphrase != "" {
			signer, err = ssh.ParsePrivateKeyWithPassphrase([]byte(l.PrivateKey), []byte(l.Passphrase))
		}
		if err != nil {
			return nil, errors.New("privateKey must be the text of a key in OpenSSH's or PEM format, and passphrase must fit it")
		}
		config.Auth = append(config.Auth, ssh.PublicKeys(signer))
	}
	if l.Password != "" {
		config.Auth = append(config.Auth, ssh.Password(l.Password), ssh.KeyboardInteractive(l.respond))
	}
	return config, pinHostKeys(config, l.HostKeys)
}

// respond gives the password to a single hidden prompt. A server may also send a round without prompts.
func (l Login) respond(_, _ string, prompts []string, echoes []bool) ([]string, error) {
	switch {
	case len(prompts) == 0:
		return nil, nil
	case len(prompts) > 1, echoes[0]:
		return nil, errors.New("the server's keyboard-interactive login wants more than a password")
	}
	return []string{l.Password}, nil
}

// pinHostKeys also limits the algorithms, because a server with several keys would otherwise choose one that is not pinned.
func pinHostKeys(config *ssh.ClientConfig, lines []string) error {
	if len(lines) == 0 {
		return errors.New("hostKeys is required: get the server's public key from the bank")
	}
	var pinned [][]byte
	for i, line := range lines {
		key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(line))
		if err != nil {
			return fmt.Errorf("hostKeys[%d] must be a public key, such as \"ssh-ed25519 AAAA…\", and not a fingerprint", i)
		}
		algorithms := []string{key.Type()}
		if key.Type() == ssh.KeyAlgoRSA {
			algorithms = []string{ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256}
		}
		pinned, config.HostKeyAlgorithms = append(pinned, key.Marshal()), append(config.HostKeyAlgorithms, algorithms...)
	}
	config.HostKeyCallback = func(_ string, _ net.Addr, key ssh.PublicKey) error {
		for _, known := range pinned {
			if bytes.Equal(known, key.Marshal()) {
				return nil
			}
		}
		return fmt.Errorf("the server's key %s is not in hostKeys", ssh.FingerprintSHA256(key))
	}
	return nil
}

type session struct {
	*sftp.Client
	conn net.Conn
}

func (s *session) close() {
	_ = s.conn.Close() // This comes first, so that the client does not wait for a silent server.
	_ = s.Client.Close()
}

// sessions logs in to a server, and keeps one idle session for a moment.
type sessions struct {
	address string
	config  *ssh.ClientConfig

	mu     sync.Mutex
	idle   *session
	expiry *time.Timer
	closed bool
}

// use runs work on a session, whose connection is cut when ctx ends.
func (p *sessions) use(ctx context.Context, work func(*sftp.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := ctx.Err(); err != nil {
		return err
	}
	s := p.take()
	if s == nil {
		var err error
		if s, err = p.logIn(ctx); err != nil {
			return fmt.Errorf("log in to the SFTP server: %w", withoutAddress(err))
		}
	}
	stop := context.AfterFunc(ctx, func() { _ = s.conn.Close() })
	err := work(s.Client)
	if !stop() || err != nil || !p.keep(s) {
		s.close()
	}
	return withoutAddress(err)
}

func (p *sessions) logIn(ctx context.Context) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	conn, err := network.Dialer(&net.Dialer{})(ctx, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	s := &session{conn: conn}
	secure, channels, requests, err := ssh.NewClientConn(conn, p.address, p.config)
	if err == nil {
		s.Client, err = sftp.NewClient(ssh.NewClient(secure, channels, requests))
	}
	if err != nil {
		_ = conn.Close() // The login's error is what counts.
		return nil, errors.Join(ctx.Err(), withoutAddress(err))
	}
	return s, nil
}

func (p *sessions) take() *session {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.idle
	if p.idle = nil; s != nil {
		p.expiry.Stop()
	}
	return s
}

func (p *sessions) keep(s *session) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.idle != nil || p.closed {
		return false
	}
	p.idle, p.expiry = s, time.AfterFunc(idleTimeout, p.closeIdle)
	return true
}

func (p *sessions) closeIdle() {
	if s := p.take(); s != nil {
		s.close()
	}
}

// Close implements io.Closer.
func (p *sessions) Close() error {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.closeIdle()
	return nil
}

// withoutAddress reduces a network error to its cause, because callers read the reason of a failure.
func withoutAddress(err error) error {
	var lookup *net.DNSError
	var failure *net.OpError
	switch {
	case errors.As(err, &lookup):
		return errors.New("the name of the host cannot be resolved")
	case errors.As(err, &failure):
		return failure.Err
	}
	return err
}
