// Package pgcount is a proxy that counts the work of a PostgreSQL server. Unlike a time, a count does not depend on the machine.
package pgcount

import (
	"encoding/json"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
)

// ReportPlans makes a server's later sessions send the plan of each statement. [Counts.Rows] needs that.
const ReportPlans = `ALTER ROLE CURRENT_USER SET session_preload_libraries = auto_explain;
	ALTER ROLE CURRENT_USER SET auto_explain.log_min_duration = 0;
	ALTER ROLE CURRENT_USER SET auto_explain.log_analyze = on;
	ALTER ROLE CURRENT_USER SET auto_explain.log_timing = off;
	ALTER ROLE CURRENT_USER SET auto_explain.log_format = json;
	ALTER ROLE CURRENT_USER SET auto_explain.log_level = warning`

// Counts are those of all connections.
type Counts struct {
	// RoundTrips leaves out pings and the preparation of statements, which depend on the age of a connection.
	RoundTrips, Statements int
	// Rows counts the rows that scans of tables have returned or filtered out.
	Rows int
	// Heaviest is the statement that has read the most rows, with its plan.
	Heaviest string

	heaviestRows int
}

// Proxy is safe for concurrent use.
type Proxy struct {
	// URL replaces the server's.
	URL string

	mu     sync.Mutex
	counts Counts
}

// Start returns a proxy for the address of a server without TLS. It ends with the test.
func Start(t testing.TB, address string) *Proxy {
	t.Helper()
	target, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	p := &Proxy{URL: strings.Replace(address, target.Host, listener.Addr().String(), 1)}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(client, target.Host)
		}
	}()
	return p
}

// Take returns the counts since its last call. They include every response that a client has received.
func (p *Proxy) Take() (counts Counts) {
	p.mu.Lock()
	defer p.mu.Unlock()
	counts, p.counts = p.counts, Counts{}
	return counts
}

// serve ends both connections at the first error, which the client then reports.
func (p *Proxy) serve(client net.Conn, host string) {
	defer client.Close()
	server, err := net.Dial("tcp", host)
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	responses := pgproto3.NewFrontend(server, io.Discard)
	for hasRun := false; ; {
		message, err := responses.Receive()
		if err != nil {
			return
		}
		hasRun = p.count(message, hasRun)
		encoded, err := message.Encode(nil)
		if err != nil {
			return
		}
		if _, err := client.Write(encoded); err != nil {
			return
		}
	}
}

// count reports whether the round trip has run a statement so far.
func (p *Proxy) count(message pgproto3.BackendMessage, hasRun bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch m := message.(type) {
	case *pgproto3.ReadyForQuery:
		if hasRun {
			p.counts.RoundTrips++
		}
		return false
	case *pgproto3.CommandComplete:
		p.counts.Statements++
		return true
	case *pgproto3.NoticeResponse:
		var explained struct{ Plan node }
		_, plan, _ := strings.Cut(m.Message, "plan:\n")
		if json.Unmarshal([]byte(plan), &explained) != nil { // It is another notice.
			break
		}
		rows := explained.Plan.rowsRead()
		p.counts.Rows += rows
		if rows > p.counts.heaviestRows {
			p.counts.heaviestRows, p.counts.Heaviest = rows, plan
		}
	}
	return hasRun
}

// node is one step of a plan. Its rows are the mean of its loops.
type node struct {
	Table    string      `json:"Relation Name"`
	Returned json.Number `json:"Actual Rows"`
	Removed  int         `json:"Rows Removed by Filter"`
	Loops    int         `json:"Actual Loops"`
	Plans    []node
}

func (n node) rowsRead() (rows int) {
	if n.Table != "" {
		returned, _ := n.Returned.Float64() // Newer servers report a fraction.
		rows = int((returned + float64(n.Removed)) * float64(n.Loops))
	}
	for _, child := range n.Plans {
		rows += child.rowsRead()
	}
	return rows
}
