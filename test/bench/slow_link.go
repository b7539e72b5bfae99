package main

import (
	"bytes"
	"io"
	"net"
	"net/url"
	"strings"
	"time"
)

// designDatabaseDelay is the round trip to PostgreSQL for which a cluster is designed.
const designDatabaseDelay = 2 * time.Millisecond

// slowLink is a TCP proxy that delays a server's responses, as a network does.
type slowLink struct {
	// url replaces the server's.
	url      string
	listener net.Listener
}

func startSlowLink(serverURL string, delay time.Duration) (*slowLink, error) {
	server, err := url.Parse(serverURL)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(client, server.Host, delay)
		}
	}()
	return &slowLink{url: strings.Replace(serverURL, server.Host, listener.Addr().String(), 1), listener: listener}, nil
}

func (l *slowLink) close() {
	_ = l.listener.Close() // The connections end with their nodes.
}

// relay ends both connections at the first error, which the client then reports.
func relay(client net.Conn, host string, delay time.Duration) {
	defer client.Close()
	server, err := net.Dial("tcp", host)
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	copyLate(client, server, delay)
}

// copyLate writes each chunk one delay after it was read. It reads on meanwhile, so a long response is delayed only once.
func copyLate(to io.Writer, from io.Reader, delay time.Duration) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	inFlight := make(chan chunk, 256)
	go func() {
		defer close(inFlight)
		buffer := make([]byte, 64<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			inFlight <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(delay)}
		}
	}()
	for c := range inFlight {
		time.Sleep(time.Until(c.due))
		_, _ = to.Write(c.data) // A client that has gone closes the server's connection, which ends this loop.
	}
}
