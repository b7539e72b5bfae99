package rails

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

type offer struct {
	ID, Path string
	Body     map[string]any
}

// offers returns those of all items of the list of work, by id.
func (h *hub) offers() map[string]offer {
	var list struct{ Items []struct{ Offers []offer } }
	h.Ask(http.MethodGet, "/api/v1/work/items", "").JSON(h.t, &list)
	all := map[string]offer{}
	for _, item := range list.Items {
		for _, o := range item.Offers {
			all[o.ID] = o
		}
	}
	return all
}

func (h *hub) awaitOffer(id string) (found offer) {
	h.t.Helper()
	testkit.Eventually(h.t, "an item offers "+id, func() bool {
		found = h.offers()[id]
		return found.ID != ""
	})
	return found
}

// takeOffer requests an offer as it is, and has it approved.
func (h *hub) takeOffer(id string) {
	h.t.Helper()
	o := h.awaitOffer(id)
	o.Body["reason"] = "a test"
	body, _ := json.Marshal(o.Body) // It was JSON.
	var requested struct{ Action struct{ ID string } }
	h.Ask(http.MethodPost, o.Path, string(body), asJSON).JSON(h.t, &requested)
	h.approveAction(requested.Action.ID, "DONE")
}

func TestTheSpentRestOfMoneyThatNeverCameHasAnOffer(t *testing.T) {
	withHub(t, "after a correction of a part", setup{}, func(h *hub) {
		time.Sleep(time.Hour) // A payment at midnight may be on the statement of the day before.
		never, other := h.deposit("green-shop", "100"), h.deposit("green-1", "5")
		statement := "id,amount,currency\n" + other + ",5,USD\n"
		h.spend("green-shop", "30")
		h.approved(never, "correct", `,"to":"position","amount":"70"`)
		h.Reconcile("greenbank", statement, "--rail", "acme")

		h.awaitOffer("correct:owed")
		if _, isOffered := h.offers()["reverse"]; isOffered {
			h.t.Error("a reversal is offered, which the correction would make fail")
		}
		h.takeOffer("correct:owed")
		h.expectMoney(never, "green-shop owes 30.00")
		h.ExpectReconciled("greenbank", statement, "--rail", "acme")
		h.takeOffer("write-off")
		h.expectAt("/api/v1/work/items", `"items":[]`)
	})
}
