//go:build integration || slow

package access

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// A binding of placeholders alone names no process, so the start gets no journal, and the engine forgets it at its end.
func TestWhateverIsListedCanBeDecided(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startWith(t, newProvider(t), "--hub.tenants", `[{id: greenbank, flows: {collection: "{scheme}"}}, bluebank, redbank]`)
		h.deploy("collection.bpmn", strings.Replace(siteCollection, siteFlow, "wallet", 1))
		engine := h.dial(sdk.WithToken(h.idp.Token("hub")))
		post := func(user, id, verb, body string) response {
			return h.as(user, "POST /api/v1/transfers/"+id+"/"+verb, body)
		}
		decide := func(user, id, decision string) response {
			return post(user, id, "decide", `{"decision":"`+decision+`","reason":"see the statement"}`)
		}
		for _, c := range []struct{ id, decision, other, want string }{
			{"paid", "done", "rejected", "COMMITTED"},
			{"unpaid", "rejected", "done", "ABORTED"},
		} {
			h.must(failure(engine.Create(t.Context(), "wallet", collection(c.id, "order-"+c.id))))
			h.awaitListed(c.id, "RECEIVED")
			h.run("green-operator", "payment", "cancel", c.id, "--reason", "the payer has called")
			h.awaitListed(c.id, "IN_DOUBT")
			h.want(http.StatusNotFound, decide("red-operator", c.id, c.decision))
			h.want(http.StatusConflict, decide("green-operator", c.id, "retry"))
			h.run("green-operator", "payment", "decide", c.id, c.decision, "--reason", "see the statement")
			h.awaitListed(c.id, c.want)
			h.want(http.StatusConflict, decide("green-operator", c.id, c.other))
			h.want(http.StatusConflict, post("green-operator", c.id, "refund", `{"reason":"a complaint"}`))
			h.run("green-operator", "payment", "show", c.id)
		}

		// A recovery's tombstone has a key and no journal, so its caller must get the decided status too.
		variables := collection("tombstone", "order-3")
		variables["amount"], variables["credit"] = map[string]string{"amount": "250", "currency": "KES"}, map[string]string{"outcome": "unknown"}
		_, _, err := engine.CreateOnce(t.Context(), sdk.Once{
			OnceKey: sdk.OnceKey{Tenant: "greenbank", API: "transfer", Key: "tombstone"}, BodyHash: []byte("tombstone"),
			ProcessID: flows.PaymentRecord, Variables: variables,
		})
		h.must(err)
		h.awaitListed("tombstone", "IN_DOUBT")
		h.run("green-operator", "payment", "decide", "tombstone", "rejected", "--reason", "see the statement")
		h.awaitListed("tombstone", "ABORTED")
		if got := h.asGreenClient("GET /channel/transfer/tombstone", ""); got.field("transferState") != "ABORTED" ||
			strings.Contains(got.body, "see the statement") {
			t.Errorf("its caller gets %s", got.body)
		}

		testkit.Eventually(t, "no doubt is listed", func() bool {
			return len(h.as("viewer", "GET /api/v1/transfers?state=IN_DOUBT", "").values("transactionId")) == 0
		})
		listed := slices.Sorted(slices.Values(h.as("viewer", "GET /api/v1/transfers", "").values("transactionId")))
		if !slices.Equal(listed, []string{"paid", "tombstone", "unpaid"}) {
			t.Errorf("the payments are %v", listed)
		}
	})
}
