//go:build integration || slow

package rails

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func pendingUntil(at time.Time) string {
	return fmt.Sprintf(`{"state":"pending","providerReference":"R-1","expectedBy":%q}`, at.Format(time.RFC3339))
}

// payCents sends a batch of payouts of a cent, and returns its path below /v1.
func payCents(c v1Client, rows int, more string) string {
	orders := slices.Repeat([]string{v1Order(greenParty, walletParty, "0.01", "")}, rows)
	var created struct{ ID string }
	c.call("POST /batches", "{"+v1Batch(orders)+more+"}", "Batch", &created)
	return "/batches/" + created.ID
}

func TestAPayrollWaitsAtItsBankOvernight(t *testing.T) { payOvernight(t, 130) }

func payOvernight(t *testing.T, rows int) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", maxPending: 10s"})
		green, _ := v1Clients(h)
		const night = 61 * time.Second // idle workers poll once a minute
		idle := commandsIn(h, night)
		morning := time.Now().Add(night + 15*time.Second)
		h.adapter.respond(pendingUntil(morning), pending)
		payroll := payCents(green, rows, "")
		time.Sleep(5 * time.Second) // only waits count on the fake clock
		if orders, _ := h.adapter.seen(); len(orders) != rows {
			t.Fatalf("the bank has %d of %d rows", len(orders), rows)
		}
		expectNoOpenRows(h, path.Base(payroll))

		commands := commandsIn(h, night) - idle
		if _, queries := h.adapter.seen(); queries > 0 || commands > 100 {
			t.Errorf("the wait has cost %d queries and %d commands", queries, commands)
		}
		green.call("GET "+payroll, "", "Batch", nil, "IN_PROGRESS", fmt.Sprintf(`"inDoubt":0,"pending":%d,`, rows))

		h.adapter.respond(done, done)
		h.waitFor(0, "/v1"+payroll, "COMPLETED")
		green.call("GET "+payroll, "", "Batch", nil, fmt.Sprintf(`"committed":%d,`, rows))
		h.expectSends(rows)
		h.expectBooks(fmt.Sprintf("green-1 %d.%02d", (100_000-rows)/100, (100_000-rows)%100))
	})
}

// expectNoOpenRows checks that no row counts towards the limit at which a batch is blocked.
func expectNoOpenRows(h *hub, id string) {
	client, err := hubtest.Dial(h.Addresses.GRPC)
	if err != nil {
		h.t.Fatal(err)
	}
	defer client.Close()
	view, err := client.Lookup(h.t.Context(), sdk.OnceKey{Tenant: "greenbank", API: "batch", Key: id})
	var b contract.BatchStart
	if err := errors.Join(err, json.Unmarshal(view.Variables, &b)); err != nil || len(b.Progress.Open) > 0 || len(b.Progress.Pending) == 0 {
		h.t.Errorf("the progress is %+v: %v", b.Progress, err)
	}
}

func TestAPayoutIsInDoubtOnlyAfterItWasExpected(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", maxPending: 10s"})
		green, _ := v1Clients(h)
		first := time.Now().Add(30 * time.Second)
		h.adapter.respond(pendingUntil(first), pendingUntil(first.Add(30*time.Minute))) // too short for a postponement
		read := "GET /payments/" + green.payment(createPayment, v1Order(greenParty, walletParty, "1", "")).ID
		h.callBack(h.awaitOrder().CallbackURL)
		time.Sleep(time.Until(first) - time.Second)
		if _, queries := h.adapter.seen(); queries != 1 {
			t.Errorf("%d queries, want one for the callback", queries)
		}
		green.payment(read, "", `"state":"RESERVED"`)
		time.Sleep(18 * time.Second)
		green.payment(read, "", `"state":"IN_DOUBT"`)
		h.adapter.respond(done, pendingUntil(first.Add(2*time.Hour)))
		time.Sleep(6 * time.Second)
		green.payment(read, "", `"state":"RESERVED"`)
	})
}

func TestACancelledPayrollSaysWhatWasNotStopped(t *testing.T) {
	const cancellation = "{}" // the body of the request
	for name, c := range map[string]struct {
		can, outcome, books string
		end                 []string
	}{
		"the rail cannot cancel": {"", done, "green-1 999.97", []string{"COMPLETED", `"committed":3,`, `"notStopped":3`}},
		"it is too late":         {`,"cancel":true`, done, "green-1 999.97", []string{"COMPLETED", `"committed":3,`, `"notStopped":3`}},
		"the rail cancels":       {`,"cancel":true`, rejected, "green-1 1000.00", []string{"CANCELLED", `"aborted":3,`, `"skipped":0}`}},
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			// The response to a cancellation is not the payout's outcome.
			h := start(t, setup{can: c.can, onPost: map[string]string{cancellation: rejected}})
			green, _ := v1Clients(h)
			h.adapter.respond(pendingUntil(time.Now().Add(15*time.Second)), pending)
			payroll := payCents(green, 3, "")
			time.Sleep(3 * time.Second)
			green.call("POST "+payroll+"/cancel", "", "Batch", nil, "IN_PROGRESS", `"pending":3,"cancelled":0,`, `"notStopped":3`)
			time.Sleep(3 * time.Second)
			h.expectAt("/api/v1"+payroll, `"status":"IN_PROGRESS"`, `"notStopped":3`)
			h.expectBooks("green-1 1000.00 (held 0.03)")
			if _, queries := h.adapter.seen(); (queries > 0) != (c.can != "") {
				t.Errorf("%d queries have followed the cancellation", queries)
			}
			h.adapter.respond(done, c.outcome)
			time.Sleep(12 * time.Second)
			green.call("GET "+payroll, "", "Batch", nil, c.end...)
			h.expectSends(3)
			h.expectBooks(c.books)
		})
	}
}

func TestACancelledPayoutIsSentNowhereAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{can: `,"cancel":true`, onPost: map[string]string{"{}": "{}"}})
		green, _ := v1Clients(h)
		h.adapter.respond(pending, pending)
		payout := "/payments/" + green.payment(createPayment, v1Order(greenParty, walletParty, "1", "")).ID
		green.problem("POST "+payout+"/cancel", "", "invalid_state", "may still be paid")
		h.adapter.respond(done, none)
		time.Sleep(6 * time.Second)
		h.adapter.respond(done, `{"state":"rejected","halted":true,"scope":"operation"}`) // this would cause a further attempt
		time.Sleep(6 * time.Second)
		green.payment("POST "+payout+"/cancel", "", isAborted, isCancelled)
		h.expectSends(1)
		h.expectBooks("green-1 1000.00")
	})
}

func TestTheSimulatedRailCancelsAQueuedPayout(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(startDev(t, "--hub.tenants", "[{id: greenbank, rails: [{id: acme, kind: simulated}]}, bluebank]"))
		order := v1Order(greenParty, strings.Replace(walletParty, wallet, "254708990004", 1), "1", "")
		kept, dropped := green.payment(createPayment, order, "RESERVED"), green.payment(createPayment, order, "RESERVED")
		green.payment("POST /payments/"+dropped.ID+"/cancel", "", isAborted, isCancelled)
		time.Sleep(65 * time.Second)
		green.payment("GET /payments/"+kept.ID, "", isCommitted)
		green.expectBooks("green-1 999.00")
	})
}

func TestBatchesHaveAListMetadataAndEvents(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		green, blue := v1Clients(h)
		const may = `,"metadata":{"run":"may"}`
		paid := payCents(green.withKey("may"), 1, may)
		green.withKey("may").problem("POST /batches", `{"payments":[`+v1Order(greenParty, walletParty, "0.01", "")+`]}`, "409")
		time.Sleep(2 * time.Second)
		held := payCents(green, 1, "")
		time.Sleep(2 * time.Second)
		expectBatches(green, "&state=HELD", held)
		green.call("POST "+held+"/cancel", "", "Batch", nil, "CANCELLED")
		time.Sleep(2 * time.Second)
		scheduled := payCents(green, 2, inSeconds("executeAt", 600))
		h.run("batch", "approve", strings.TrimPrefix(scheduled, "/batches/"), "--tenant", "greenbank")
		time.Sleep(2 * time.Second)
		green.call("POST "+scheduled+"/cancel", "", "Batch", nil, "CANCELLED")
		time.Sleep(2 * time.Second)

		expectBatches(green, "", scheduled, held, paid)
		expectBatches(blue, "")
		green.call("GET /batches?state=COMPLETED", "", "BatchList", nil, may)
		green.problem("GET /batches?state=PAID", "", "invalid_request")
		var unfunded struct{ ID string }
		green.call("POST /batches", `{"payments":[`+v1Order(greenParty, walletParty, "5000.00", "")+`]}`, "Batch", &unfunded)
		time.Sleep(5 * time.Second)
		green.call("POST /batches/"+unfunded.ID+"/retry", "{}", "Batch", nil)
		time.Sleep(5 * time.Second)
		var feed struct {
			Items []struct {
				Type string
				Data json.RawMessage
			}
		}
		green.call("GET /events?include=batches", "", "EventList", &feed, may)
		var types []string
		for _, e := range feed.Items {
			if name, ofBatch := strings.CutPrefix(e.Type, "batch."); ofBatch {
				types = append(types, name)
			}
		}
		const ofRetry = " accepted completed accepted completed"
		if got := strings.Join(types, " "); got != "accepted completed held rejected held accepted cancel_requested"+ofRetry {
			t.Errorf("the events are %s", got)
		}
		for tenant, query := range map[string]string{"greenbank": "", "bluebank": "?include=batches"} {
			if body := h.Ask(http.MethodGet, "/v1/events"+query, "", "Platform-TenantId: "+tenant).Body; strings.Contains(body, `"batch.`) {
				t.Errorf("%s%s reads %s", tenant, query, body)
			}
		}
	})
}

// expectBatches reads a list in pages of two.
func expectBatches(c v1Client, query string, want ...string) {
	c.t.Helper()
	var paths []string
	for after, more := "", true; more; more = after != "" {
		var page struct {
			Items []struct{ ID string }
			Next  string
		}
		c.call("GET /batches?limit=2&after="+after+query, "", "BatchList", &page)
		for _, b := range page.Items {
			paths = append(paths, "/batches/"+b.ID)
		}
		after = page.Next
	}
	if fmt.Sprint(paths) != fmt.Sprint(want) {
		c.t.Errorf("the list %s has %v, want %v", query, paths, want)
	}
}
