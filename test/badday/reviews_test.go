//go:build slow

package badday

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/test/payments/dev"
)

// reviews holds Amber's payments for a reviewer, who gets to them while their payees' account system is down. One payee's account
// has been closed by then.
func reviews(d *Day, h *devHub) {
	example := filepath.Join(dev.Root(), "examples", "manual-review")
	h.command("deploy", filepath.Join(example, "manual-review.bpmn"), filepath.Join(example, "payment-review.form"))
	flags := d.world.Flags("", "")
	reviewed := strings.Replace(flags[len(flags)-1], "{decision: sanctions}", "{process: manual-review}", 1)
	h.restart(func() { h.flags = []string{"--hub.tenants", reviewed} })
	toCobalt := way{transfer, Amber, Cobalt}
	approved, declined, closed := d.plan(toCobalt), d.plan(toCobalt), d.plan(toCobalt)
	declined.rejection, declined.forbidden = "the reviewer declines it", true
	closed.to.account, closed.rejection, closed.forbidden = customer(Cobalt, customers), "the payee is closed", true

	tasks := map[string]*payment{}
	for _, p := range []*payment{approved, declined, closed} {
		d.pay(p)
		time.Sleep(20 * second)
		var found struct {
			Items []struct{ UserTaskKey string }
		}
		must(d.t, d.do(Operator, http.MethodPost, "/v2/user-tasks/search", "{}", nil).decode(&found))
		if len(found.Items) != len(tasks)+1 {
			d.t.Fatalf("got the reviews %+v, want %d", found.Items, len(tasks)+1)
		}
		tasks[found.Items[len(tasks)].UserTaskKey] = p
	}
	must(d.t, d.world.cores[0].SetStanding(Cobalt, closed.to.account, ams.StandingClosed))
	d.inject(sim.Fault{Kind: sim.Refused, Target: "cobalt/*"}, 2*minute, 3*minute)
	time.Sleep(2 * minute)
	for key, p := range tasks {
		h.command("task", "complete", key, "--vars", fmt.Sprintf(`{"approved":%t,"comment":"reviewed"}`, p != declined))
	}
}
