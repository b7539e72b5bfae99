//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	simbank "github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// makerChecker lists none of the actions that these tests request.
var makerChecker = []string{"--operations.fourEyes", "refund"}

// request runs a command whose action must wait for an approval, and returns the action's id.
func (h *hub) request(args ...string) string {
	h.t.Helper()
	_, out, errs := h.Command(append(args, "--reason", "test", "-o", "json")...)
	var a ops.Action
	if err := json.Unmarshal([]byte(out), &a); err != nil || a.State != contract.ActionStateWaiting {
		h.t.Fatalf("%v does not wait for an approval: %s%s", args, out, errs)
	}
	return a.Action.ID
}

func (h *hub) approveAction(id, wantState string) {
	h.t.Helper()
	h.Ask(http.MethodPost, "/api/v1/actions/"+id+"/approve", `{"reason":"checked"}`, asJSON, "X-Operator: grace")
	h.expectAt("/api/v1/actions/"+id, `"state":"`+wantState+`"`)
}

func greenbankWith(settings string) []string {
	return append([]string{"--hub.tenants", "[{id: greenbank, " + settings + "}, bluebank]"}, makerChecker...)
}

// reconfigure restarts the hub with other settings of greenbank.
func (h *hub) reconfigure(settings string) {
	h.End(syscall.SIGTERM)
	h.Process = dev.StartCommand(h.t, h.Data, append([]string{"dev", "--data", h.Data}, greenbankWith(settings)...)...)
}

// moveRail points acme at a new server, which knows no earlier request.
func (h *hub) moveRail() {
	h.adapter = &adapter{onSend: done, onQuery: none, capabilities: h.adapter.capabilities}
	h.reconfigure(fmt.Sprintf("rails: [{id: acme, kind: http, url: %q}]", hubtest.NewServer(h.t, h.adapter).URL))
}

func TestOpenPayoutsWaitUntilTheMoveOfTheirRailIsConfirmed(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(lost, lost)
		sent := h.payOut("100")
		h.Await(sent, inDoubt("greenbank"))
		h.onRail("pause", "acme")
		unsent := h.payOut("10")
		time.Sleep(time.Second)

		h.moveRail()
		h.onRail("resume", "acme")
		action := h.request("place", "confirm-move", "greenbank/acme")
		if shown := h.run("action", "show", action); !strings.Contains(shown, "127.0.0.1:") {
			t.Errorf("the approver does not see the new host: %s", shown)
		}
		time.Sleep(2 * time.Minute)
		if orders, queries := h.adapter.seen(); len(orders)+queries > 0 {
			t.Fatalf("the new server got %+v and %d queries", orders, queries)
		}
		h.await(h.payOut("1"), "COMMITTED")
		listed := strings.Join(strings.Fields(h.run("place", "list")), " ")
		if !strings.Contains(listed, "greenbank/acme http up 2 "+sent) || !strings.Contains(listed, "confirm-move") {
			t.Errorf("the places are %s", listed)
		}

		h.approveAction(action, "DONE")
		time.Sleep(10 * time.Minute)
		h.await(unsent, "COMMITTED")
		h.Await(sent, inDoubt("greenbank"))
		if _, queries := h.adapter.seen(); queries == 0 {
			t.Error("the new server was not queried for the earlier request")
		}
		h.expectSends(2)

		h.run("transfer", "decide", sent, "done", "--reason", "it is on the statement")
		h.await(sent, "COMMITTED")
		h.expectBooks("green-1 889.00")
		h.expectSends(2)
	})
}

func TestAPayoutIsNotRepeatedAfterAConfirmedMoveIsRolledBack(t *testing.T) {
	for name, executing := range map[string]int{"the old server has it": 0, "the new server has it": 1} {
		hubtest.Run(t, name, func(t *testing.T) {
			h := start(t, setup{})
			var adapters [2]*adapter
			var addresses [2]string
			for i := range adapters {
				adapters[i] = &adapter{onSend: done, onQuery: none, capabilities: h.adapter.capabilities}
				addresses[i] = hubtest.NewServer(t, adapters[i]).URL
			}
			use := func(i int) {
				h.adapter = adapters[i]
				h.reconfigure(fmt.Sprintf("rails: [{id: acme, kind: http, url: %q}]", addresses[i]))
			}
			use(0)
			h.onRail("pause", "acme")
			id := h.payOut("10")
			time.Sleep(time.Second)
			use(1)
			h.approveAction(h.request("place", "confirm-move", "greenbank/acme"), "DONE")

			use(executing)
			h.adapter.respond(lost, lost)
			h.onRail("resume", "acme")
			h.awaitOrder()
			use(1 - executing)
			time.Sleep(5 * time.Minute)
			h.expectSends(0)
			h.Await(id, inDoubt("greenbank"))
		})
	}
}

func TestAnApprovalDoesNotConfirmALaterMove(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.onRail("pause", "acme")
		h.payOut("10")
		time.Sleep(time.Second)
		h.moveRail()
		action := h.request("place", "confirm-move", "greenbank/acme")

		h.moveRail()
		h.onRail("resume", "acme")
		h.approveAction(action, "FAILED")
		time.Sleep(2 * time.Minute)
		h.expectSends(0)

		for _, place := range []string{"greenbank/", "greenbank/apex", "nobank"} {
			if _, _, errs := h.Command("place", "confirm-move", place, "--reason", "test"); !strings.Contains(errs, "there is no place") {
				t.Errorf("%s gives %q", place, errs)
			}
		}
	})
}

// coreServer is one address of an account system.
type coreServer struct {
	settings    string
	writes      atomic.Int32
	losesWrites atomic.Bool
}

func serveCore(t *testing.T, core *simbank.Core) *coreServer {
	s, handler := &coreServer{}, simbank.Handler(core, false)
	server := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			s.writes.Add(1)
			if s.losesWrites.Load() {
				panic(http.ErrAbortHandler)
			}
		}
		handler.ServeHTTP(w, r)
	}))
	s.settings = fmt.Sprintf("accountSystem: {kind: http, url: %q}", server.URL)
	return s
}

func TestOpenPaymentsWaitUntilTheMoveOfTheirAccountSystemIsConfirmed(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		core := simbank.NewCore()
		if _, err := core.Open("green-1", simbank.Account{Name: "holder", MSISDN: dev.Payer, Currency: "USD", Balance: "1000"}); err != nil {
			t.Fatal(err)
		}
		before, after := serveCore(t, core), serveCore(t, core)
		acme := &adapter{onSend: pending, onQuery: pending, capabilities: `{"operations":["payout"],"idempotent":true}`}
		rails := fmt.Sprintf(", rails: [{id: acme, kind: http, url: %q}]", hubtest.NewServer(t, acme).URL)
		h := startDev(t, greenbankWith(before.settings+rails)...)
		held := h.payOut("10")
		h.await(held, "RESERVED")
		time.Sleep(time.Millisecond) // makes it the older one
		before.losesWrites.Store(true)
		sent := h.payOut("100")
		h.Await(sent, inDoubt("greenbank"))

		h.reconfigure(after.settings + rails)
		acme.respond(done, done)
		time.Sleep(2 * time.Minute)
		if n := after.writes.Load(); n != 0 {
			t.Fatalf("the new server got %d writes", n)
		}
		h.await(h.payOut("1"), "COMMITTED")
		h.expectAt("/api/v1/places", `"tenantId":"greenbank","kind":"http","state":"up","backlog":2`, held)

		after.writes.Store(0)
		h.approveAction(h.request("place", "confirm-move", "greenbank"), "DONE")
		time.Sleep(10 * time.Minute)
		h.await(held, "COMMITTED")
		h.Await(sent, inDoubt("greenbank"))
		if n := after.writes.Load(); n != 1 {
			t.Errorf("the new server got %d writes, want only the booking", n)
		}
	})
}
