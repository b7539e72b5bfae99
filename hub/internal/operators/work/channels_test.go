package work

import (
	"net"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/internal/ops"
)

// mailServer rejects the addresses that begin with its prefix.
type mailServer struct {
	mu        sync.Mutex
	prefix    string
	delivered []string
}

func (m *mailServer) serve(conn net.Conn) {
	text := textproto.NewConn(conn)
	defer text.Close()
	for reply, to := "220 ready", ""; text.PrintfLine("%s", reply) == nil; {
		line, err := text.ReadLine()
		if err != nil {
			return
		}
		m.mu.Lock()
		switch reply = "250 ok"; {
		case strings.HasPrefix(line, "RCPT TO:<"+m.prefix):
			reply = "550 no such mailbox"
		case strings.HasPrefix(line, "RCPT TO:<"):
			to = strings.Trim(line[len("RCPT TO:"):], "<>")
		case line == "DATA" && text.PrintfLine("354 go on") == nil:
			if _, err := text.ReadDotBytes(); err == nil {
				m.delivered = append(m.delivered, to)
			}
		case line == "QUIT":
			reply = "221 bye"
		}
		m.mu.Unlock()
	}
}

func TestADeadMailboxIsReportedAndSilencesNoOther(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	server := &mailServer{prefix: "gone"}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go server.serve(conn)
		}
	}()
	f := openSQLite(t)
	f.fill(2, 2)
	mail := notify.Mail{Host: "127.0.0.1", Port: listener.Addr().(*net.TCPAddr).Port, From: "hub@example.org", Plain: true}
	channel := MailToOperators(mail, []string{"ann@example.org", "gone@example.org", "bob@example.org"})
	n := Notifier{Board: f.board(), Sent: ops.NewWorkNotices(f.store), Channels: []Channel{channel}}
	for minute := range 12 {
		err := n.Run(t.Context(), start.Add(time.Duration(minute)*time.Minute))
		if err == nil || !strings.Contains(err.Error(), "address 2 of operations.notify.operators") {
			t.Fatalf("the run in minute %d returns %v", minute, err)
		}
	}
	server.mu.Lock()
	server.prefix = "nobody"
	server.mu.Unlock()
	if err := n.Run(t.Context(), start.Add(15*time.Minute)); err != nil {
		t.Errorf("the run after the repair returns %v", err)
	}
	server.mu.Lock()
	defer server.mu.Unlock()
	if want := []string{"ann@example.org", "bob@example.org", "gone@example.org"}; !slices.Equal(server.delivered, want) {
		t.Errorf("the e-mails went to %q, want %q", server.delivered, want)
	}
}
