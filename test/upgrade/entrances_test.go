//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
)

// servicesFormat is the first data format whose release has /v1, webhooks, returns, bookings and applied settings.
const servicesFormat = 4

// entrances are requests that start payments in every possible way, with the tenants that they need.
type entrances struct{ name, tenants string }

// Ids and body hashes are stored. If one changes, a client's retry after an upgrade gets 409 or makes a second payment.
func TestEntrancesOfTheRelease(t *testing.T) {
	const route = `routes: [{prefix: "254", rails: [acme]}]`
	for _, e := range []entrances{
		{"rails", fmt.Sprintf("[{id: greenbank, %s, %s, %s}, {id: bluebank, partialRefunds: true, %[1]s}]", patient, railSetting, route)},
		{"scheme", "[{id: greenbank, scheme: mojaloop}, {id: bluebank, scheme: mojaloop}]"},
	} {
		t.Run(e.name, func(t *testing.T) {
			if *release == "" {
				t.Parallel()
			} else {
				e.writeArchive(t, *release)
			}
			formats := releasedFormats[servicesFormat-1:]
			first, repeated := "testdata/entrances/"+e.name+"%d-first.json.gz", "testdata/entrances/"+e.name+"%d-repeated.json.gz"
			for name, s := range map[string]script{
				"on a new hub":                   {first, formats, e.startNew, e.record},
				"repeated on the release's data": {repeated, formats, e.startUpgraded, e.record},
			} {
				t.Run(name, func(t *testing.T) {
					if *release == "" {
						t.Parallel()
					}
					testScript(t, s)
				})
			}
		})
	}
}

func (e entrances) archive(format int) string {
	return fmt.Sprintf("testdata/entrances/%s%d.tar.gz", e.name, format)
}

func (e entrances) record(c *client) []exchange {
	return c.recordScript("testdata/entrances/" + e.name + ".txt")
}

// writeArchive packs what a release has stored for the requests.
func (e entrances) writeArchive(t *testing.T, binary string) {
	c := e.client(t, binary, formatOf(t, binary))
	e.start(c)
	e.record(c)
	c.kill()
	c.pack(e.archive(c.format))
}

func (e entrances) client(t *testing.T, binary string, format int) *client {
	c := &client{hub: &hub{t: t, binary: binary, dir: t.TempDir()}, format: format, detail: withIDs}
	c.variables = map[string]string{"payer": payer, "payee": payee, "railKey": railKey}
	c.useRail("done")
	return c
}

func (e entrances) start(c *client, args ...string) {
	c.start(append(args, "--data", "data", "--hub.tenants", e.tenants, "--hub.callbackProxy", c.outside.proxy)...)
}

// startNew starts an empty hub that exports its idempotency keys. It binds the flow that each release's payhub dev ran for a GSMA
// transfer, which would otherwise go to the rail.
func (e entrances) startNew(t *testing.T, binary string, format int) *client {
	c := e.client(t, binary, format)
	c.variables["stream"] = "keys"
	e.tenants = strings.Replace(e.tenants, railSetting, railSetting+", flows: {gsma-transfer: mobile-gsma-transfer}", 1)
	e.start(c, "--mask.mode", "off", "--exporters", "[{kind: file, dir: keys, filter: {records: [command], include: [CREATED_ONCE]}}]")
	c.deployModel(retiredflows.BPMN(retiredflows.GSMATransfer))
	return c
}

// startUpgraded starts a hub on the data in which the release has served every request.
func (e entrances) startUpgraded(t *testing.T, binary string, format int) *client {
	c := e.client(t, binary, format)
	tar(t, "-xzf", e.archive(format), "-C", c.dir)
	e.start(c)
	t.Cleanup(func() {
		if n := c.outside.sends.Load(); n > 0 {
			t.Errorf("%d operations were sent to the rail again", n)
		}
	})
	return c
}

var (
	paymentNamespace = regexp.MustCompile(`^(transfer|collection|transactionRequest|refund|gsma\.\w+)$`)
	orderNamespace   = regexp.MustCompile(`^(batch|operatorAction)$`)
)

// startedKeys makes one response of the first command for each idempotency key of a payment, a batch or an operator action.
func (c *client) startedKeys(folder string) string {
	type start struct {
		BodyHash  string          `json:"bodyHash"`
		Variables json.RawMessage `json:"variables,omitempty"`
	}
	keys := map[string]start{}
	for _, line := range c.exported(folder) {
		var exported struct {
			Value struct {
				TenantID, API, IdempotencyKey, BpmnProcessID string
				start
			}
		}
		if json.Unmarshal([]byte(line), &exported) != nil { // The exporter may be writing it.
			continue
		}
		v := exported.Value
		name := fmt.Sprintf("%s %s %s", v.TenantID, v.API, v.IdempotencyKey)
		switch _, seen := keys[name]; {
		case seen:
		case v.BpmnProcessID == flows.PaymentRecord: // It only claims the key, which the requests that get 409 check.
		case paymentNamespace.MatchString(v.API):
			keys[name] = v.start
		case orderNamespace.MatchString(v.API):
			keys[name] = start{BodyHash: v.BodyHash}
		}
	}
	body, err := json.Marshal(keys)
	must(c.t, err)
	return "200 " + string(body)
}
