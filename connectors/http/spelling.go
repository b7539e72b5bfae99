package http

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"net"
	nethttp "net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
)

// Camunda's runtime gives response headers under the names that the service wrote, such as ETag, and FEEL tells those from Etag.
// net/http keeps only canonical names, so a connection copies the start of each response for the request that it serves.

// maxHead is how much of a response is searched for the names of its headers.
const maxHead = 32 << 10

// head is the start of one response.
type head struct {
	mu   sync.Mutex
	text []byte
}

type headKey struct{}

type copyingConn struct {
	net.Conn
	head atomic.Pointer[head] // of the latest request
}

// Read implements net.Conn.
func (c *copyingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if h := c.head.Load(); h != nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.text = append(h.text, p[:min(n, maxHead-len(h.text))]...)
	}
	return n, err
}

// copyHeads makes a transport use copying connections, and so HTTP/1.1. It cannot see into TLS that goes through a proxy.
func copyHeads(t *nethttp.Transport) {
	dial, config := t.DialContext, cmp.Or(t.TLSClientConfig, &tls.Config{}).Clone()
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	config.NextProtos = nil
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &copyingConn{Conn: conn}, nil
	}
	t.DialTLSContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		own := config.Clone()
		host, _, _ := net.SplitHostPort(address) // it has been dialled
		own.ServerName = cmp.Or(own.ServerName, host)
		secured := tls.Client(conn, own)
		ctx, cancel := context.WithTimeout(ctx, cmp.Or(t.TLSHandshakeTimeout, defaultTimeout))
		defer cancel()
		if err := secured.HandshakeContext(ctx); err != nil {
			conn.Close()
			return nil, err
		}
		return &copyingConn{Conn: secured}, nil
	}
}

// withHead returns the context of a request whose response is copied.
func withHead(ctx context.Context) context.Context {
	h := &head{}
	return httptrace.WithClientTrace(context.WithValue(ctx, headKey{}, h), &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		if conn, copies := got.Conn.(*copyingConn); copies {
			conn.head.Store(h)
		}
	}})
}

// spellingsOf returns a function from a header's canonical name to the service's spelling, or to itself if that is not known.
func spellingsOf(response *nethttp.Response) func(canonical string) string {
	spellings := map[string]string{}
	var h *head
	if response.Request != nil {
		h, _ = response.Request.Context().Value(headKey{}).(*head)
	}
	if h != nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		for line := range bytes.Lines(h.text) {
			name, _, _ := bytes.Cut(line, []byte(":"))
			if canonical := nethttp.CanonicalHeaderKey(string(name)); response.Header[canonical] != nil {
				spellings[canonical] = cmp.Or(spellings[canonical], string(name))
			}
		}
	}
	return func(canonical string) string { return cmp.Or(spellings[canonical], canonical) }
}
