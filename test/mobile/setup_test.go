//go:build integration || slow

package mobile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

// hub is payhub with a provider for greenbank.
type hub struct {
	*dev.Process
	t        *testing.T
	payments int
	// callbackDelay is how long callbacks take to reach the hub.
	callbackDelay atomic.Int64
	// headers are added to each payment's request.
	headers []string
	// flags configure the provider, and bind no flow.
	flags []string
	// inside is where callbacks go. The hub's port is not known when the provider is configured.
	inside atomic.Pointer[url.URL]
}

// start runs a hub. settings has the verbs for the provider's URL and the callback URL.
func start(t *testing.T, provider http.Handler, settings string) *hub {
	h := &hub{t: t}
	callbacks := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		proxy := httputil.NewSingleHostReverseProxy(h.inside.Load())
		delay := time.Duration(h.callbackDelay.Load())
		if delay == 0 {
			proxy.ServeHTTP(w, r)
			return
		}
		body, _ := io.ReadAll(r.Body) // the hub rejects a part of it
		late := r.Clone(t.Context())
		late.Body = io.NopCloser(bytes.NewReader(body))
		time.AfterFunc(delay, func() { proxy.ServeHTTP(httptest.NewRecorder(), late) })
	}))
	api := hubtest.NewServer(t, provider)
	t.Cleanup(callbacks.Close)
	t.Cleanup(api.Close)
	h.flags = []string{"--hub.tenants", "[{id: greenbank, " + fmt.Sprintf(settings, api.URL, callbacks.URL) + "}, bluebank]"}
	h.Process = dev.StartWithoutLegs(t, "", h.flags...)
	h.inside.Store(&url.URL{Scheme: "http", Host: h.Addresses.HTTP})
	return h
}

func (h *hub) post(path, body string) (transactionID string) {
	h.t.Helper()
	h.payments++
	var created struct{ TransactionID string }
	headers := []string{"Content-Type: application/json", "Platform-TenantId: " + dev.PayerBank, fmt.Sprint("X-CorrelationID: p", h.payments)}
	a := h.Ask(http.MethodPost, path, body, append(headers, h.headers...)...)
	if a.JSON(h.t, &created); created.TransactionID == "" {
		h.t.Fatalf("%s: %d %s", path, a.Status, a.Body)
	}
	return created.TransactionID
}

type shown struct{ State, ProcessInstanceKey string }

// await waits until operators see a state, and checks that the caller sees a final one too.
func (h *hub) await(id, state string) (s shown) {
	h.t.Helper()
	testkit.Contains(h.t, "state "+state, func() string {
		body := h.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").Body
		_ = json.Unmarshal([]byte(body), &s) // empty until the store has it
		return "state " + s.State + " in " + body
	})
	if told := h.Show(id).TransferState; (state == "COMMITTED" || state == "ABORTED") && told != state {
		h.t.Errorf("operators see %s, and the caller %s", state, told)
	}
	return s
}

func (h *hub) operate(path, members string) {
	h.t.Helper()
	if a := h.Ask(http.MethodPost, "/api/v1"+path, `{`+members+`"reason":"a test"}`, "Content-Type: application/json", "X-Operator: grace"); a.Status/100 != 2 {
		h.t.Fatalf("%s: %d %s", path, a.Status, a.Body)
	}
}

func (h *hub) decide(id, decision string) {
	h.t.Helper()
	h.await(id, "IN_DOUBT")
	h.operate("/transfers/"+id+"/decide", `"decision":"`+decision+`",`)
}

func (h *hub) expectNoException() {
	h.t.Helper()
	time.Sleep(11 * time.Minute) // longer than a result is buffered
	if queue := h.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body; !strings.Contains(queue, `"items":[]`) {
		h.t.Errorf("the exception queue: %s", queue)
	}
}
