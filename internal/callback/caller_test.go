package callback_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/callback"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var at = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func clock() time.Time { return at }

// caller makes one for the tenant greenbank.
func caller(t *testing.T, p callback.Policy, names *net.Resolver) *callback.Caller {
	c := callback.NewCaller(func(tenant string) (callback.Policy, bool) { return p, tenant == "greenbank" }, clock, callback.Network{Names: names})
	t.Cleanup(c.Close)
	return c
}

func event(url string) contract.CallbackDelivery {
	return contract.CallbackDelivery{Tenant: "greenbank", URL: url, CorrelationID: "c-1", EventID: "e-1", Body: `{"transferState":"COMMITTED"}`}
}

// canary is a server on loopback that must not hear anything.
func canary(t *testing.T) (*httptest.Server, *atomic.Int32) {
	var heard atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { heard.Add(1) }))
	s.Config.ConnState = func(net.Conn, http.ConnState) { heard.Add(1) }
	t.Cleanup(s.Close)
	return s, &heard
}

func TestNothingInsideIsReached(t *testing.T) {
	s, heard := canary(t)
	_, port, _ := net.SplitHostPort(s.Listener.Addr().String())
	c := caller(t, callback.Policy{}, nil)
	for _, text := range tricks {
		if host, path, ok := strings.Cut(strings.TrimPrefix(text, "https://"), "/"); ok && strings.HasPrefix(text, "https://") && host != "" {
			text = "https://" + host + ":" + port + "/" + path
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		if err := c.Deliver(ctx, event(text)); err == nil {
			t.Errorf("%q is delivered to", text)
		}
		cancel()
	}
	if n := heard.Load(); n != 0 {
		t.Errorf("the listener heard something %d times", n)
	}
}

// A name that was harmless when it was checked leads inside when it is called: the connection is what counts.
func TestANameThatLeadsInside(t *testing.T) {
	s, heard := canary(t)
	_, port, _ := net.SplitHostPort(s.Listener.Addr().String())
	for _, inner := range []net.IP{{127, 0, 0, 1}, {169, 254, 169, 254}, {10, 1, 2, 3}} {
		c := caller(t, callback.Policy{}, resolver(t, inner))
		err := c.Deliver(t.Context(), event("https://harmless.example:"+port+"/x"))
		if !errors.Is(err, callback.ErrForbidden) {
			t.Errorf("a name for %v: %v", inner, err)
		}
	}
	if n := heard.Load(); n != 0 {
		t.Errorf("the listener heard something %d times", n)
	}
}

// resolver answers every question for an IPv4 address with this one.
func resolver(t *testing.T, address net.IP) *net.Resolver {
	t.Helper()
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan struct{})
	t.Cleanup(func() { server.Close(); <-served })
	go func() {
		defer close(served)
		buffer := make([]byte, 1500)
		for {
			n, from, err := server.ReadFrom(buffer)
			if err != nil {
				return
			}
			_, _ = server.WriteTo(dnsAnswer(buffer[:n], address), from)
		}
	}()
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "udp", server.LocalAddr().String())
	}}
}

// dnsAnswer makes the answer to a DNS query (RFC 1035 §4): one A record, or none to other questions.
func dnsAnswer(query []byte, address net.IP) []byte {
	end := 12
	for query[end] != 0 {
		end += int(query[end]) + 1
	}
	question := query[12 : end+5]
	isA := binary.BigEndian.Uint16(query[end+1:]) == 1
	out := append([]byte{}, query[:2]...)
	out = append(out, 0x81, 0x80, 0, 1, 0, 0, 0, 0, 0, 0)
	out = append(out, question...)
	if isA {
		out[7] = 1
		out = append(out, 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4)
		out = append(out, address.To4()...)
	}
	return out
}

func TestWhatTheReceiverGets(t *testing.T) {
	var got *http.Request
	var body []byte
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = r
		body, _ = io.ReadAll(r.Body)
		w.WriteHeader(http.StatusNoContent)
	}))
	defer s.Close()
	c := caller(t, callback.Policy{Private: true, Method: "PUT"}, nil)
	if err := c.Deliver(t.Context(), event(s.URL+"/hook?a=b")); err != nil {
		t.Fatal(err)
	}
	h := got.Header
	if got.Method != "PUT" || got.URL.String() != "/hook?a=b" || string(body) != `{"transferState":"COMMITTED"}` || h.Get("X-Event-ID") != "e-1" ||
		h.Get("X-CorrelationID") != "c-1" || h.Get("Platform-TenantId") != "greenbank" || h.Get("Date") != "Fri, 02 Jan 2026 03:04:05 GMT" || h.Get("Content-Type") != "application/json" {
		t.Errorf("%s %s %v %s", got.Method, got.URL, h, body)
	}
}

func TestReceiversThatFail(t *testing.T) {
	s, heard := canary(t)
	status := http.StatusOK
	r := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "7")
		w.Header().Set("Location", s.URL)
		w.WriteHeader(status)
		fmt.Fprint(w, strings.Repeat("secret ", 1<<20))
	}))
	defer r.Close()
	c := caller(t, callback.Policy{Private: true}, nil)
	for _, status = range []int{301, 302, 307, 308, 400, 404, 410, 429, 500, 503} {
		err := c.Deliver(t.Context(), event(r.URL))
		var refused *callback.Refused
		if !errors.As(err, &refused) || refused.Status != status || refused.RetryAfter != 7*time.Second || strings.Contains(err.Error(), "secret") {
			t.Errorf("%d: %v", status, err)
		}
	}
	if heard.Load() != 0 {
		t.Error("a redirect was followed")
	}
	err := c.Deliver(t.Context(), event("http://127.0.0.1:1/27710101999?token=abc"))
	if err == nil || strings.Contains(err.Error(), "27710101999") || strings.Contains(err.Error(), "token") {
		t.Errorf("nobody listens: %v", err)
	}
	if err := c.Deliver(t.Context(), contract.CallbackDelivery{Tenant: "redbank", URL: r.URL}); err == nil {
		t.Error("a tenant that is not configured")
	}
}

// A slow receiver can take sixteen places and no more; the others wait without losing a retry.
func TestPlacesOfATenant(t *testing.T) {
	release, arrived := make(chan struct{}), make(chan struct{}, 16)
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		arrived <- struct{}{}
		<-release
	}))
	defer s.Close()
	c := callback.NewCaller(func(string) (callback.Policy, bool) { return callback.Policy{Private: true}, true }, clock, callback.Network{})
	defer c.Close()
	var all sync.WaitGroup
	for range 16 {
		all.Go(func() {
			if err := c.Deliver(t.Context(), event(s.URL)); err != nil {
				t.Error(err)
			}
		})
	}
	for range 16 {
		<-arrived
	}
	var busy *sdk.Busy
	if err := c.Deliver(t.Context(), event(s.URL)); !errors.As(err, &busy) {
		t.Errorf("a seventeenth: %v", err)
	}
	healthy := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer healthy.Close()
	if err := c.Deliver(t.Context(), event(healthy.URL)); err != nil {
		t.Errorf("another receiver of the tenant: %v", err)
	}
	other := event(s.URL)
	other.Tenant = "bluebank"
	all.Go(func() {
		if err := c.Deliver(t.Context(), other); err != nil {
			t.Errorf("another tenant: %v", err)
		}
	})
	<-arrived
	close(release)
	all.Wait()
	if err := c.Deliver(t.Context(), event(s.URL)); err != nil {
		t.Errorf("afterwards: %v", err)
	}
}

func TestWhatIsTold(t *testing.T) {
	told := callback.Event{ID: callback.EventID("t-1", contract.InDoubt, 1), Number: 1}
	for name, c := range map[string]struct {
		state       contract.State
		ended       bool
		age         time.Duration
		told        callback.Event
		tell, final bool
	}{
		"just accepted":            {state: contract.Received},
		"money is held":            {state: contract.Reserved, age: time.Hour},
		"in doubt for a moment":    {state: contract.InDoubt, age: time.Second},
		"in doubt":                 {state: contract.InDoubt, age: time.Minute, tell: true},
		"in doubt, which was told": {state: contract.InDoubt, age: time.Hour, told: told},
		"in doubt, held again":     {state: contract.Reserved, age: time.Hour, told: told},
		"through":                  {state: contract.Committed, tell: true, final: true},
		"through after doubt":      {state: contract.Committed, told: told, tell: true, final: true},
		"aborted":                  {state: contract.Aborted, tell: true, final: true},
		"told, asked again":        {state: contract.Aborted, told: callback.Event{ID: callback.EventID("t-1", contract.Aborted, 2), Number: 2}, final: true},
		"cancelled in doubt":       {state: contract.InDoubt, ended: true, tell: true, final: true},
	} {
		news, err := callback.NewsOf("t-1", c.told, callback.Status{State: c.state, Ended: c.ended, Since: at.Add(-c.age), Answer: map[string]string{"transferState": "X"}}, at)
		if err != nil || news.Tell != c.tell || news.Final != c.final {
			t.Errorf("%s: %+v %v", name, news, err)
		}
		n := c.told.Number + 1
		if want := fmt.Sprintf(`{"eventId":%q,"eventNumber":%d,"transferState":"X"}`, callback.EventID("t-1", c.state, n), n); news.Tell && news.Body != want {
			t.Errorf("%s: %s, want %s", name, news.Body, want)
		}
	}
}

func TestHowItIsStarted(t *testing.T) {
	once := callback.Once("callback-delivery", "greenbank", contract.CallbackOrder{API: "transfer", TransactionID: "t-1", URL: "https://example.com", CorrelationID: "c-1"})
	text, err := json.Marshal(once.Variables)
	want := `{"tenantId":"greenbank","callback":{"api":"transfer","transactionId":"t-1","url":"https://example.com","correlationId":"c-1"},"pause":0.2,"told":""}`
	if err != nil || string(text) != want || once.OnceKey != (sdk.OnceKey{Tenant: "greenbank", API: "callback", Key: "t-1"}) {
		t.Errorf("%s\n%+v", text, once)
	}
}
