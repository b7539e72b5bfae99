//go:build integration || slow

package connectors

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

const (
	traceID     = "0af7651916cd43dd8448eb211c80319c"
	traceParent = "00-" + traceID + "-b7ad6b7169203331-01"
)

var pythonProject struct {
	sync.Mutex
	dir     string // set by TestMain
	isBuilt bool
}

// pythonConnector returns the folder of the generated connector in Python. Two tests use it, and the first builds it.
func pythonConnector(t *testing.T) string {
	pythonProject.Lock()
	defer pythonProject.Unlock()
	p := project{T: t, dir: pythonProject.dir}
	if !pythonProject.isBuilt {
		p.must(executable.Path(t), "connector", "new", "acme", "--language", "python", "--dir", ".")
		p.must("sh", "build.sh")
		pythonProject.isBuilt = true
	}
	return p.dir
}

// witnesses are a screening hook in Python and a webhook's receiver.
type witnesses struct {
	adapters
	// addresses are the environment of a command.
	addresses []string
	hook      *executable.Process
	// delivered has the traceparent of the first delivery.
	delivered chan string
}

// startWitnesses needs a hub whose tenant acme binds the process screen.
func (a adapters) startWitnesses(gateway, address string) witnesses {
	w := witnesses{adapters: a, delivered: make(chan string, 1)}
	w.addresses = []string{"PAYHUB_ADDRESS=" + gateway, "PAYHUB_HTTP_ADDRESS=" + address}
	command := filepath.Join(pythonConnector(a.T), ".venv/bin/python") + " " + a.tests + "/python/hook.py"
	w.hook = a.launch(".", command, "ZEEBE_ADDRESS="+gateway, "RETRY_BACKOFF_MS=10")
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case w.delivered <- r.Header.Get("traceparent"):
		default:
		}
	}))
	a.Cleanup(receiver.Close)
	header := http.Header{"Platform-TenantId": {"acme"}, "Idempotency-Key": {"webhook"}}
	webhook := fmt.Sprintf(`{"url":%q,"types":["payment.committed"]}`, receiver.URL)
	if status, body := send(a.client, header, "POST http://"+address+"/v1/webhooks", webhook); status != http.StatusCreated {
		a.Fatalf("the webhook gets %d %s", status, body)
	}
	return w
}

// follow checks that one request id and one trace lead through a payment whose provider has lost its response.
func (w witnesses) follow(requestID, paymentID string, hub, rail *executable.Process) {
	ids := "transactionId=" + paymentID + " traceId=" + traceID
	for name, line := range map[string]string{"the hook's SDK": ids + ": NotSent", "the hook": "screened in 00-" + traceID} {
		if !strings.Contains(w.hook.Log(), line) {
			w.Errorf("%s has not logged %q:\n%s", name, line, w.hook.Log())
		}
	}
	if !strings.Contains(rail.Log(), "["+ids+"] ") {
		w.Errorf("the adapter has not logged %q:\n%s", ids, rail.Log())
	}
	if got := testkit.Receive(w.T, "the webhook", w.delivered); !strings.HasPrefix(got, "00-"+traceID) {
		w.Errorf("the webhook has the traceparent %q", got)
	}
	linksAll := func(line string) bool {
		return strings.Contains(line, requestID) && strings.Contains(line, paymentID) && strings.Contains(line, traceID)
	}
	if !slices.ContainsFunc(strings.Split(hub.Log(), "\n"), linksAll) {
		w.Errorf("no line of the hub's log links the request, the payment and the trace:\n%s", hub.Log())
	}
	for _, id := range []string{requestID, traceID} {
		testkit.Succeeds(w.T, "the timeline of "+id+" is complete", func() error {
			out, err := run(w.T, w.dir, w.addresses, executable.Path(w.T), "payment", "show", id)
			events := []string{"Screen: completed", "Payout at wallets: succeeded", "payment.committed: delivered"}
			for _, want := range append(events, paymentID, requestID) {
				if err != nil || !strings.Contains(out, want) {
					return fmt.Errorf("%v: %q is missing in %s", err, want, out)
				}
			}
			return nil
		})
	}
}
