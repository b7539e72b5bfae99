//go:build integration || slow

package rails

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const (
	bankOffline = `{"state":"notSent","scope":"place","reason":"the bank is offline"}`
	floatEmpty  = `{"state":"rejected","halted":true,"scope":"amount","reason":"the float is empty"}`
)

func TestARoutedPayoutTakesTheRailThatRecovers(t *testing.T) {
	for _, c := range []struct {
		name      string
		responses [2]string
		recovers  int
	}{
		{"both are offline", [2]string{bankOffline, bankOffline}, 0},
		{"both are empty", [2]string{floatEmpty, floatEmpty}, 0},
		{"both are empty, and the second is topped up", [2]string{floatEmpty, floatEmpty}, 1},
		{"the fallback is offline", [2]string{floatEmpty, bankOffline}, 0},
		{"the fallback rejects it", [2]string{bankOffline, rejected}, 0},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			first, firstURL := naming(t, "Mary Wanjiku", c.responses[0])
			second, secondURL := naming(t, "Mary Wanjiku", c.responses[1])
			h := startDev(t, "--hub.tenants", fmt.Sprintf(`[{id: greenbank, routes: [{prefix: "254", rails: [first, second]}], `+
				`rails: [{id: first, kind: http, url: %q}, {id: second, kind: http, url: %q}]}, bluebank]`, firstURL, secondURL))
			id := h.Begin(h.nextID(), payoutBody("", wallet, "10"))
			time.Sleep(90 * time.Second)
			h.await(id, "RESERVED")

			[]*adapter{first, second}[c.recovers].respond(done, none)
			time.Sleep(4 * time.Minute)
			h.await(id, "COMMITTED")
			h.expectBooks("green-1 990.00")
			if c.responses[1] == rejected {
				expectOrders(t, second, 1)
			}
		})
	}
}

func TestTheBacklogHasAPayoutBetweenTwoAttempts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(`{"state":"rejected","halted":true,"reason":"the credential is locked"}`, none)
		id := h.Begin(h.nextID(), payoutBody("acme", wallet, "10"))
		time.Sleep(5 * time.Second)
		if list := h.run("place", "list"); !strings.Contains(list, id) {
			t.Errorf("the payout %s is in no backlog:\n%s", id, list)
		}
	})
}
