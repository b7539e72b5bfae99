package callback

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
)

// tunnels connects to public addresses through a proxy. net/http would tell the proxy the receiver's name, and what that leads to
// there nobody here could look at; so the name is looked up here, and the proxy is told an address that may be called.
type tunnels struct {
	proxy *url.URL
	names *net.Resolver
}

// dial connects to the first of a host's addresses that may be called and can be reached.
func (t tunnels) dial(ctx context.Context, _, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, deliveryTime) // net/http lets a dial outlive its request
	defer cancel()
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, forbidden("it is not a URL")
	}
	found, err := t.names.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil, err
	}
	var first error
	for _, a := range found {
		if err = (Policy{}).checkAddress(a); err == nil {
			var conn net.Conn
			if conn, err = t.open(ctx, net.JoinHostPort(a.Unmap().String(), port)); err == nil {
				return conn, nil
			}
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

// open makes a tunnel to one address.
func (t tunnels) open(ctx context.Context, to string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, deliveryTime/2)
	defer cancel()
	plain := &net.Dialer{Resolver: t.names}
	dial, port := plain.DialContext, "80"
	if t.proxy.Scheme == "https" {
		dial, port = (&tls.Dialer{NetDialer: plain}).DialContext, "443"
	}
	conn, err := dial(ctx, "tcp", net.JoinHostPort(t.proxy.Hostname(), cmp.Or(t.proxy.Port(), port)))
	if err != nil {
		return nil, fmt.Errorf("hub.callbackProxy: %w", err)
	}
	keep := context.AfterFunc(ctx, func() { conn.Close() })
	if err := t.connect(conn, to); err != nil || !keep() {
		conn.Close()
		return nil, fmt.Errorf("hub.callbackProxy: %w", cmp.Or(ctx.Err(), err))
	}
	return conn, nil
}

// connect asks the proxy for the tunnel (RFC 9110 §9.3.6).
func (t tunnels) connect(conn net.Conn, to string) error {
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: to}, Host: to, Header: http.Header{"User-Agent": {"payhub"}}}
	if user := t.proxy.User; user != nil {
		password, _ := user.Password()
		request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password)))
	}
	if err := request.Write(conn); err != nil {
		return err
	}
	// Nothing of the receiver's gets into the buffer: in TLS it says nothing before it is spoken to.
	answer, err := http.ReadResponse(bufio.NewReader(io.LimitReader(conn, maxAnswer)), request)
	if err != nil {
		return err
	}
	if answer.StatusCode/100 != 2 {
		return fmt.Errorf("it responded with %d (it must accept CONNECT to public IP addresses)", answer.StatusCode)
	}
	return nil
}
