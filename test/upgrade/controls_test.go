//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

func TestControlsOfTheRelease(t *testing.T) {
	testScript(t, script{
		recording: "testdata/responses/controls%d.json.gz", formats: releasedFormats[legsFormat-1:], start: newControlledClient,
		record: func(c *client) []exchange { return c.recordScript("testdata/controls.txt") },
	})
}

// newControlledClient starts a hub with maker-checker, a GSMA provider with its flow, and a rail that is not polled.
func newControlledClient(t *testing.T, binary string, format int) *client {
	c := &client{hub: &hub{t: t, binary: binary, dir: t.TempDir()}, format: format, detail: withValues, rail: &callingRail{}}
	c.variables = map[string]string{"payer": payer, "payee": payee}
	wallets := gsmasim.New()
	t.Cleanup(wallets.Close)
	wallets.Open("27713803912", money.Amount{Currency: "USD"})
	const tenants = `[{id: greenbank, gsma: {url: %q}, flows: {gsma-transfer: mobile-gsma-transfer},
		rails: [{id: acme, kind: http, url: %q, pollEvery: 1h}]}, bluebank]`
	c.start("--data", "data", "--operations.fourEyes", "[refund]", "--hub.tenants", fmt.Sprintf(tenants, serve(t, wallets), serve(t, c.rail)))
	c.deployModel(retiredflows.BPMN(retiredflows.GSMATransfer))
	return c
}

// callingRail is an adapter whose operations are pending until it calls back. Its maps are by transaction id.
type callingRail struct{ addresses, done sync.Map }

func (rail *callingRail) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/capabilities" {
		fmt.Fprint(w, `{"operations":["payout","collect"],"idempotent":true,"issuer":"acme"}`)
		return
	}
	id, _, _ := strings.Cut(path.Base(r.URL.Path), ":")
	var order struct{ CallbackURL string }
	if json.NewDecoder(r.Body).Decode(&order) == nil {
		rail.addresses.Store(id, order.CallbackURL)
	}
	state := "pending"
	if _, done := rail.done.Load(id); done {
		state = "done"
	}
	fmt.Fprintf(w, `{"state":%q,"providerReference":%q}`, state, id)
}

// finish completes the operation of a payment, and returns the hub's response to its callback.
func (rail *callingRail) finish(h *hub, id string) string {
	callback := h.await(`^http://[^/]+(/.*)`, func() string {
		address, _ := rail.addresses.Load(id)
		return fmt.Sprint(address)
	})
	rail.done.Store(id, true)
	return h.send(http.MethodPost, callback, "{}")
}
