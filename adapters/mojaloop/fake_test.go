package mojaloop

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// These are set in phee_test.go.
var (
	TheFallback Fallback
	AllHandlers func(Participants, JobEngine) []sdk.Handler
)

// log is an engine and an inbox that only keep what they are given.
type log struct {
	mu        sync.Mutex
	once      map[sdk.OnceKey]sdk.Once
	views     map[sdk.OnceKey]sdk.InstanceView
	created   []string // process ids
	received  []contract.Inbound
	bound     []string
	published []string
	down      error
}

func newLog() *log {
	return &log{once: map[sdk.OnceKey]sdk.Once{}, views: map[sdk.OnceKey]sdk.InstanceView{}}
}

func (l *log) Create(_ context.Context, processID string, variables any) (sdk.Instance, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.down == nil {
		l.created = append(l.created, processID+" "+text(variables))
	}
	return sdk.Instance{}, l.down
}

func (l *log) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	old, known := l.once[once.OnceKey]
	switch {
	case l.down != nil:
		return sdk.Instance{}, false, l.down
	case known && !bytes.Equal(old.BodyHash, once.BodyHash):
		return sdk.Instance{}, false, sdk.ErrKeyReused
	case known:
		return sdk.Instance{}, false, nil
	}
	l.once[once.OnceKey] = once
	l.views[once.OnceKey] = sdk.InstanceView{Variables: []byte(text(once.Variables))}
	l.created = append(l.created, once.ProcessID+" "+text(once.Variables))
	return sdk.Instance{}, true, nil
}

func (l *log) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	view, known := l.views[key]
	switch {
	case l.down != nil:
		return view, l.down
	case !known:
		return view, sdk.ErrNotFound
	}
	return view, nil
}

func (l *log) Bind(_ context.Context, key sdk.OnceKey, instance int64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.bound = append(l.bound, fmt.Sprintf("%s %s %s leads to %d", key.Tenant, key.API, key.Key, instance))
	return l.down
}

func (l *log) Publish(_ context.Context, m sdk.Message) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.down == nil {
		l.published = append(l.published, m.Name+" "+m.CorrelationKey+" "+text(m.Variables))
	}
	return l.down
}

// set adds variables to an instance, as its flow would.
func (l *log) set(key sdk.OnceKey, variables map[string]any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := map[string]any{}
	view := l.views[key]
	_ = json.Unmarshal(view.Variables, &all) // an instance that is not there begins with nothing
	for name, value := range variables {
		all[name] = value
	}
	view.Variables = []byte(text(all))
	l.views[key] = view
}

// forget drops all instances and their keys, as the engine does after their retention.
func (l *log) forget() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.once)
	clear(l.views)
}

func (l *log) Receive(_ context.Context, m contract.Inbound) (contract.Receipt, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.down == nil {
		l.received = append(l.received, m)
	}
	return contract.Receipt{}, l.down
}

func text(v any) string {
	out, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(out)
}

// hub is a scheme's hub that keeps what it gets.
type hub struct {
	*httptest.Server
	mu     sync.Mutex
	got    []string // method, path, body
	header http.Header
	answer func(w http.ResponseWriter, r *http.Request) // nil: 202 or 200
}

func newHub(t *testing.T) *hub {
	h := &hub{}
	h.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		h.mu.Lock()
		h.got, h.header = append(h.got, strings.TrimSpace(r.Method+" "+r.URL.RequestURI()+" "+string(body))), r.Header
		answer := h.answer
		h.mu.Unlock()
		switch {
		case answer != nil:
			answer(w, r)
		case r.Method == http.MethodPut:
		default:
			w.WriteHeader(http.StatusAccepted)
		}
	}))
	t.Cleanup(h.Close)
	return h
}

// sent is what the hub got so far.
func (h *hub) sent() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return append([]string{}, h.got...)
}

// noon is when all tests happen.
var noon = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

// newParticipant is bluebank at a hub.
func newParticipant(t *testing.T, h *hub, change func(*Options)) *Participant {
	t.Helper()
	o := Options{
		Tenant: "bluebank", Hub: h.URL, Secret: []byte(strings.Repeat("s", minSecret)), Now: func() time.Time { return noon },
		Fallback: TheFallback,
		Flows:    Flows{Party: "party", Quote: "quote", Transfer: "transfer"}, Timeout: time.Minute, Log: slog.New(slog.DiscardHandler),
	}
	if change != nil {
		change(&o)
	}
	p, err := NewParticipant(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}
