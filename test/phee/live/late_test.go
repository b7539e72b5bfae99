//go:build slow

package live

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// overdue is a hub with one payment, whose provider takes longer than the flow waits.
type overdue struct {
	*dev.Process
	t        *testing.T
	client   *sdk.Client
	id       string
	instance int64
	inside   atomic.Pointer[url.URL] // where callbacks go; nil loses them
}

// door is where the provider calls back: it has to be configured before the hub's port is known.
func (o *overdue) door() string {
	door := hubtest.NewServer(o.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if to := o.inside.Load(); to != nil {
			httputil.NewSingleHostReverseProxy(to).ServeHTTP(w, r)
		}
	}))
	o.t.Cleanup(door.Close)
	return door.URL
}

// run starts the hub with greenbank's settings and a flow.
func (o *overdue) run(settings string, flow []byte, flags ...string) {
	o.t.Helper()
	o.Process = dev.Start(o.t, "", append(flags, "--hub.tenants",
		"[{id: greenbank, defaultPayee: bluebank, "+settings+"}, bluebank]")...)
	o.inside.Store(&url.URL{Scheme: "http", Host: o.Addresses.HTTP})
	var err error
	if o.client, err = hubtest.Dial(o.Addresses.GRPC); err != nil {
		o.t.Fatal(err)
	}
	o.t.Cleanup(func() { _ = o.client.Close() })
	if _, err := o.client.Deploy(o.t.Context(), sdk.Resource{Name: "flow.bpmn", Content: flow}); err != nil {
		o.t.Fatal(err)
	}
}

// begin starts the payment, and waits until it has a variable.
func (o *overdue) begin(path, api, body, variable string) {
	o.t.Helper()
	var created struct{ TransactionID string }
	a := o.Ask(http.MethodPost, path, body, "Content-Type: application/json", "Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: overdue")
	if a.JSON(o.t, &created); created.TransactionID == "" {
		o.t.Fatalf("%s: %d %s", path, a.Status, a.Body)
	}
	o.id = created.TransactionID
	testkit.Contains(o.t, `"`+variable+`"`, func() string {
		v, err := o.client.Lookup(o.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: api, Key: o.id})
		o.instance = v.Key
		return fmt.Sprint(string(v.Variables), err)
	})
}

// has waits until the variables of an instance have a text in them.
func (o *overdue) has(instance int64, text string) {
	o.t.Helper()
	testkit.Contains(o.t, text, func() string {
		v, err := o.client.LookupInstance(o.t.Context(), instance)
		return fmt.Sprint(string(v.Variables), err)
	})
}

// over waits for the end of the payment's flow.
func (o *overdue) over() {
	o.t.Helper()
	testkit.Contains(o.t, "ended true", func() string {
		v, err := o.client.LookupInstance(o.t.Context(), o.instance)
		return fmt.Sprint("ended ", v.Ended, err)
	})
}

// ends waits for that, and for a state.
func (o *overdue) ends(state contract.State) {
	o.t.Helper()
	o.over()
	o.becomes(state)
}

// becomes waits until operators and the caller are told a state.
func (o *overdue) becomes(state contract.State) {
	o.t.Helper()
	testkit.Contains(o.t, fmt.Sprintf("operators %s, caller %s", state, state), func() string {
		var shown struct{ State string }
		_ = json.Unmarshal([]byte(o.Ask(http.MethodGet, "/api/v1/transfers/"+o.id, "").Body), &shown) // empty until it is there
		told := contract.State(o.Show(o.id).TransferState)
		if !told.Final() { // the channel has no such word
			told = contract.InDoubt
		}
		return fmt.Sprintf("operators %s, caller %s", shown.State, told)
	})
}

// order has an operator do something.
func (o *overdue) order(path string) {
	o.t.Helper()
	if a := o.Ask(http.MethodPost, "/api/v1"+path, `{"reason":"a test"}`, "Content-Type: application/json", "X-Operator: grace"); a.Status/100 != 2 {
		o.t.Fatalf("%s: %d %s", path, a.Status, a.Body)
	}
}

// atDesk waits until the late success waits for a person for a reason, and gives its key.
func (o *overdue) atDesk(reason string) string {
	o.t.Helper()
	var message struct{ Inbound contract.InboundStatus }
	testkit.Contains(o.t, fmt.Sprint(contract.InboxDesk, ": ", reason), func() string {
		v, err := o.client.Lookup(o.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: contract.APILate, Key: o.id})
		if err == nil {
			err = json.Unmarshal(v.Variables, &message)
		}
		return fmt.Sprint(message.Inbound.Next, ": ", message.Inbound.Reason, err)
	})
	return message.Inbound.Key
}
