package notify_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	nethttp "net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func perform(t *testing.T, o notify.Options, jobType, variables string) sdktest.End {
	t.Helper()
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, notify.Handlers(o)...)()
	return gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
		Type: jobType, Variables: variables, Retries: 3, ProcessInstanceKey: 1, ElementInstanceKey: 2,
	}), "completed", "error", "incident", "waiting")
}

var key = []byte("0123456789abcdef0123456789abcdef")

func TestWebhooksAreSigned(t *testing.T) {
	at := time.Unix(1_800_000_000, 0)
	status := 204
	var problems []string
	receiver := httptest.NewServer(nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) {
		body, _ := io.ReadAll(r.Body)
		if want := `{"id":"1-2","event":"payment.committed","data":{"amount":"10.50"}}`; string(body) != want {
			problems = append(problems, "got "+string(body))
		}
		if r.Header.Get(notify.HeaderEvent) != "1-2" || r.Header.Get(notify.HeaderSignature) != notify.Signature(key, at, body) {
			problems = append(problems, fmt.Sprint(r.Header))
		}
		w.WriteHeader(status)
	}))
	defer receiver.Close()
	o := notify.Options{WebhookKey: key, Hosts: []string{"127.0.0.1"}, Now: func() time.Time { return at }}
	variables := `{"url":"` + receiver.URL + `","event":"payment.committed","data":{"amount":"10.50"}}`
	for answer, want := range map[int]string{204: "completed", 410: "error", 500: "waiting", 429: "waiting", 302: "waiting"} {
		status = answer
		end := perform(t, o, notify.JobWebhook, variables)
		if end.State != want || end.State == "error" && end.Code != "410" {
			t.Errorf("answered %d: %+v, want %s", answer, end, want)
		}
	}
	if len(problems) > 0 {
		t.Error(problems)
	}
	if end := perform(t, o, notify.JobWebhook, `{"url":"http://example.com/x","event":"e"}`); end.State != "error" {
		t.Errorf("a webhook without TLS: %+v", end)
	}
	o.Hosts, status = nil, nethttp.StatusNoContent
	if end := perform(t, o, notify.JobWebhook, variables); end.Code != http.CodeForbidden {
		t.Errorf("a webhook to a host that is not listed: %+v", end)
	}
}

// mailServer speaks as much SMTP as a client needs, and fails as told.
type mailServer struct {
	net.Listener
	refuse string // answer to RCPT
	hangUp bool   // no answer to the message
	// lastReply is a response to the message, after which the server closes the connection.
	lastReply string

	mu       sync.Mutex
	messages []string
}

func newMailServer(t *testing.T) *mailServer {
	l := testkit.StoppableListener(t)
	s := &mailServer{Listener: l}
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			serving.Go(func() { s.talk(c) })
		}
	})
	t.Cleanup(func() {
		l.Close()
		serving.Wait()
	})
	return s
}

func (s *mailServer) talk(c net.Conn) {
	defer c.Close()
	lines := bufio.NewScanner(c)
	say := func(text string) { fmt.Fprint(c, text+"\r\n") }
	say("220 mail.example")
	for lines.Scan() {
		switch word, _, _ := strings.Cut(strings.ToUpper(lines.Text()), " "); {
		case word == "EHLO":
			say("250 mail.example")
		case word == "RCPT" && s.refuse != "":
			say(s.refuse)
		case word == "DATA":
			say("354 go on")
			var text strings.Builder
			for lines.Scan() && lines.Text() != "." {
				text.WriteString(lines.Text() + "\n")
			}
			s.mu.Lock()
			s.messages = append(s.messages, text.String())
			s.mu.Unlock()
			if s.hangUp {
				return
			}
			if s.lastReply != "" {
				say(s.lastReply)
				return
			}
			say("250 taken")
		case word == "QUIT":
			say("221 bye")
			return
		default:
			say("250 fine")
		}
	}
}

// got is what was taken so far.
func (s *mailServer) got() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]string{}, s.messages...)
}

func (s *mailServer) options() notify.Options {
	_, port, _ := net.SplitHostPort(s.Addr().String())
	n, _ := strconv.Atoi(port)
	return notify.Options{Mail: notify.Mail{Host: "127.0.0.1", Port: n, From: "payhub <hub@example.com>", Plain: true}}
}

const letter = `{"to":["ann@example.com"],"subject":"A payment\r\nBcc: eve@example.com","text":"It is stuck."}`

func TestAnEmailIsSentOnce(t *testing.T) {
	s := newMailServer(t)
	end := perform(t, s.options(), notify.JobEmail, letter)
	if end.State != "completed" || end.Variables != `{"sent":"yes"}` || len(s.got()) != 1 {
		t.Fatalf("%+v %v", end, s.got())
	}
	for _, want := range []string{"Message-ID: <1-2@127.0.0.1>", "To: <ann@example.com>", "Subject: A payment Bcc: eve@example.com\n", "It is stuck."} {
		if !strings.Contains(s.got()[0], want) {
			t.Errorf("no %q in %s", want, s.got()[0])
		}
	}
}

func TestALostAnswerOfAMailServerIsSaid(t *testing.T) {
	s := newMailServer(t)
	s.hangUp = true
	if end := perform(t, s.options(), notify.JobEmail, letter); end.State != "completed" || end.Variables != `{"sent":"unknown"}` || len(s.got()) != 1 {
		t.Errorf("%+v, %d messages", end, len(s.got()))
	}
}

func TestTheReplyToAnEmailCountsAlthoughTheServerThenCloses(t *testing.T) {
	for reply, accepted := range map[string]bool{"250 queued": true, "451 4.7.1 later": false} {
		s := newMailServer(t)
		s.lastReply = reply
		end := perform(t, s.options(), notify.JobEmail, letter)
		if accepted && (end.Variables != `{"sent":"yes"}` || len(s.got()) != 1) || !accepted && end.State != "waiting" {
			t.Errorf("%s: %+v after %d messages", reply, end, len(s.got()))
		}
		e := notify.Email{To: []string{"ann@example.com"}, Subject: "Work", Text: "It waits."}
		if err := s.options().Mail.Send(t.Context(), "notice-1", e); (err == nil) != accepted {
			t.Errorf("%s outside a task: %v", reply, err)
		}
	}
}

func TestEmailsThatAreRefused(t *testing.T) {
	s := newMailServer(t)
	s.refuse = "550 5.1.1 nobody"
	if end := perform(t, s.options(), notify.JobEmail, letter); end.State != "error" || end.Code != notify.CodeAddressRefused {
		t.Errorf("refused for good: %+v", end)
	}
	s.refuse = "451 4.3.0 later"
	if end := perform(t, s.options(), notify.JobEmail, letter); end.State != "waiting" {
		t.Errorf("refused for now: %+v", end)
	}
	if end := perform(t, s.options(), notify.JobEmail, `{"to":["no address"],"subject":"s","text":"t"}`); end.State != "error" || end.Code != notify.CodeAddressRefused || strings.Contains(end.Message, "no address") {
		t.Errorf("no address: %+v", end)
	}
	o := s.options()
	s.Close()
	if end := perform(t, o, notify.JobEmail, letter); end.State != "waiting" {
		t.Errorf("no server: %+v", end)
	}
	if len(s.got()) != 0 {
		t.Errorf("%d messages were taken", len(s.got()))
	}
}

func TestAnEmailOutsideATask(t *testing.T) {
	s := newMailServer(t)
	e := notify.Email{To: []string{"ann@example.com"}, Subject: "Work", Text: "It waits."}
	if err := s.options().Mail.Send(t.Context(), "notice-1", e); err != nil {
		t.Fatal(err)
	}
	if got := s.got(); len(got) != 1 || !strings.Contains(got[0], "<notice-1@") || !strings.Contains(got[0], "It waits.") {
		t.Errorf("the server has %q", got)
	}
}
