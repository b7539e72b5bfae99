//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

const agreementGrants = `, grants: [{name: rent, process: rent, from: holder, to: counterparty, most: "10", ` +
	`limit: {period: ever, count: %d, currency: USD}}]`

func pause(duration string) string {
	return `<intermediateCatchEvent ID><timerEventDefinition><timeDuration>` + duration +
		`</timeDuration></timerEventDefinition></intermediateCatchEvent>`
}

func payRent(name string) string {
	return moneyTask("start", `{name: "`+name+`", grant: "rent", amount: 10, wait: true}`)
}

func rentTo(counterparty string) string {
	return `{"holder":` + greenParty + `,"counterparty":` + counterparty + `}`
}

// openRent sends an opening, and returns its agreement.
func openRent(h *hub, key, counterparty string, status int) string {
	a := h.Ask(http.MethodPost, "/v1/processes/rent/instances", rentTo(counterparty), asJSON, asGreenbank, "Idempotency-Key: "+key)
	if a.Status != status {
		h.t.Errorf("the opening %s gets %d %s, want %d", key, a.Status, a.Body, status)
	}
	var opened struct{ Agreement string }
	a.JSON(h.t, &opened)
	return opened.Agreement
}

func expectAgreement(h *hub, id, state string) {
	h.t.Helper()
	green, _ := v1Clients(h)
	var list struct{ Items []struct{ ID, State string } }
	time.Sleep(2 * time.Second) // The operations store catches up.
	green.call("GET /agreements?account=green-1", "", "AgreementList", &list)
	for _, a := range list.Items {
		if a.ID == id && a.State == state {
			return
		}
	}
	h.t.Errorf("the agreements are %+v, want %s %s", list.Items, id, state)
}

func TestABurstOfAgreementsKeepsTheLimit(t *testing.T) {
	withHub(t, "with each opening twice", setup{tenant: fmt.Sprintf(agreementGrants, 3)}, func(h *hub) {
		deploy(h, flowOf(h.t, "rent", payRent("1")))
		var opening sync.WaitGroup
		for i := range 16 {
			opening.Go(func() { openRent(h, fmt.Sprint("key-", i/2), blueParty, http.StatusCreated) })
		}
		opening.Wait()
		time.Sleep(30 * time.Second)
		h.expectBooks("green-1 970.00")
		green, _ := v1Clients(h)
		var list struct{ Items []struct{ ID string } }
		if green.call("GET /agreements", "", "AgreementList", &list); len(list.Items) != 8 {
			h.t.Errorf("the agreements are %v, want 8", list.Items)
		}
		green.call("POST /agreements/"+list.Items[0].ID+"/cancel", "", "Problem", nil, "invalid_state")
		h.expectNoWork()
	})
}

func TestAnAgreementPaysNothingTwiceAfterARestore(t *testing.T) {
	backups, grants := t.TempDir(), fmt.Sprintf(agreementGrants, 7)
	withHub(t, "and stays cancelled", setup{tenant: grants, args: []string{"--backup.store", backups}}, func(h *hub) {
		deploy(h, flowOf(h.t, "rent", pause("PT20S"), payRent("1"), pause("PT40S"), payRent("2")))
		kept, cancelled := openRent(h, "kept", blueParty, http.StatusCreated), openRent(h, "cancelled", blueParty, http.StatusCreated)
		backUp(h)
		lost, both := openRent(h, "lost", blueParty, http.StatusCreated), openRent(h, "both", blueParty, http.StatusCreated)
		time.Sleep(25 * time.Second)
		green, _ := v1Clients(h)
		for _, id := range []string{cancelled, both, both} {
			green.call("POST /agreements/"+id+"/cancel", "", "Agreement", nil, "CANCELLED")
		}
		h.expectBooks("green-1 960.00")

		restoreWith(h, backups, "[{id: greenbank, "+acmeAt(h.adapter.url)+grants+"}, bluebank]")
		openRent(h, "lost", blueParty, http.StatusServiceUnavailable)
		time.Sleep(90 * time.Second)
		h.expectBooks("green-1 960.00")
		if result := h.run("backup", "recover", "--reason", "a fire", "--watch"); !strings.Contains(result, "the agreement "+lost) {
			h.t.Errorf("the recovery does not list the lost agreement: %s", result)
		}
		openRent(h, "both", blueParty, http.StatusConflict)
		if again := openRent(h, "lost", blueParty, http.StatusCreated); again != lost {
			h.t.Errorf("the agreement %s is opened again as %s", lost, again)
		}
		time.Sleep(90 * time.Second)
		h.expectBooks("green-1 940.00")
		for id, state := range map[string]string{kept: "COMPLETED", lost: "COMPLETED", cancelled: "CANCELLED"} {
			expectAgreement(h, id, state)
		}
		openRent(h, "one-left", blueParty, http.StatusCreated)
		time.Sleep(70 * time.Second)
		h.expectBooks("green-1 930.00")
		h.expectNoWork()
	})
}

func TestAnAgreementOutlastsTheRetention(t *testing.T) {
	s := setup{tenant: fmt.Sprintf(agreementGrants, 9), args: []string{"--engine.idempotency.retention", "2m"}}
	withHub(t, "with its names and its cancellation", s, func(h *hub) {
		deploy(h, flowOf(h.t, "rent", payRent("1"), pause("PT5M"), payRent("1"), payRent("2"), pause("PT1H")))
		const onRail = `{"type":"MSISDN","id":"254700000001","institution":"acme"}`
		live, cancelled := openRent(h, "live", onRail, http.StatusCreated), openRent(h, "cancelled", blueParty, http.StatusCreated)
		h.expectBooks("green-1 980.00")
		green, _ := v1Clients(h)
		green.call("POST /agreements/"+cancelled+"/cancel", "", "Agreement", nil)
		time.Sleep(6 * time.Minute)
		openRent(h, "live", onRail, http.StatusCreated)
		openRent(h, "live", blueParty, http.StatusConflict)
		openRent(h, "cancelled", blueParty, http.StatusConflict)
		expectAgreement(h, live, "ACTIVE")
		h.expectBooks("green-1 970.00")
		h.expectNoWork()
	})
}
