package cli

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	spans "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/payhub/payhub/internal/testkit"
)

// receiver is a collector that keeps what it gets.
type receiver struct {
	lock  sync.Mutex
	spans []*spans.Span
	raw   bytes.Buffer
}

// ServeHTTP takes OTLP over HTTP.
func (c *receiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	request := &collector.ExportTraceServiceRequest{}
	if err != nil || r.URL.Path != "/v1/traces" || proto.Unmarshal(body, request) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	c.lock.Lock()
	defer c.lock.Unlock()
	c.raw.Write(body)
	for _, r := range request.GetResourceSpans() {
		if !strings.Contains(r.GetResource().String(), "payhub.node_id") {
			continue // Each span must name its node.
		}
		for _, s := range r.GetScopeSpans() {
			c.spans = append(c.spans, s.GetSpans()...)
		}
	}
}

// names are the spans of a trace by their ids, and what a caller's own span is.
func (c *receiver) trace(id string) map[string]*spans.Span {
	c.lock.Lock()
	defer c.lock.Unlock()
	found := map[string]*spans.Span{}
	for _, s := range c.spans {
		if hex.EncodeToString(s.GetTraceId()) == id {
			found[hex.EncodeToString(s.GetSpanId())] = s
		}
	}
	return found
}

func TestAPaymentIsOneTrace(t *testing.T) {
	collected := &receiver{}
	server := httptest.NewServer(collected)
	defer server.Close()
	n := startDev(t, map[string]any{"tracing.endpoint": server.URL, "tracing.percent": 0})

	const id, caller = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"
	r, err := http.NewRequest(http.MethodPost, "http://"+n.addresses["http"]+"/channel/transfer", strings.NewReader(
		`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}},
		"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27713803912"}},"amount":{"amount":"10.50","currency":"USD"}}`))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Platform-TenantId", "greenbank")
	r.Header.Set("X-CorrelationID", "traced")
	r.Header.Set("traceparent", "00-"+id+"-"+caller+"-01")
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	answer.Body.Close()
	http.DefaultClient.CloseIdleConnections()

	wanted := []string{
		"POST /channel/transfer", "payment ",
		"payhub.payment.prepare", "payhub.payment.reserve", "payhub.payment.deliver", "payhub.payment.book",
	}
	var got map[string]*spans.Span
	missing := func() string {
		got = collected.trace(id)
		for _, name := range wanted {
			found := false
			for _, s := range got {
				found = found || strings.HasPrefix(s.GetName(), name)
			}
			if !found {
				return name
			}
		}
		return ""
	}
	testkit.Succeeds(t, "the trace is complete", func() error { // a span may be exported before its parent
		if name := missing(); name != "" {
			return fmt.Errorf("there is no span %q: %v", name, got)
		}
		for spanID, s := range got {
			if parent := hex.EncodeToString(s.GetParentSpanId()); got[parent] == nil && parent != caller {
				return fmt.Errorf("%s (%s) hangs below %q, which is not in the trace", s.GetName(), spanID, parent)
			}
		}
		return nil
	})
	collected.lock.Lock()
	defer collected.lock.Unlock()
	for _, person := range []string{"27710101999", "27713803912", "10.50"} {
		if bytes.Contains(collected.raw.Bytes(), []byte(person)) {
			t.Errorf("the traces have %s in them", person)
		}
	}
}
