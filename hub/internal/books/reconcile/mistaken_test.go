package reconcile

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

func TestARailThatTheTenantDoesNotHaveIsRejected(t *testing.T) {
	s := newCluster(t).node(t, Tenant{System: &world{}, Zone: time.UTC})
	s.Rails = map[string][]string{"green": {"mtn", "mpesa"}, "blue": {"acme"}}
	for rail, valid := range map[string]bool{"": true, "mtn": true, "mpesa": true, "scheme": true, "MTN": false, "acme": false} {
		request := ops.Reconciliation{ID: "run-" + rail, Tenant: "green", Date: "2020-05-31", Statement: &ops.StatementOptions{Rail: rail}}
		_, err := s.Start(t.Context(), request, []byte("id,amount\n"))
		if valid {
			must(t, err)
			continue
		}
		expect(t, fmt.Sprint(err), fmt.Sprintf("the tenant has no rail %q: use one of mpesa, mtn, scheme", rail))
		if !errors.As(err, new(InvalidError)) {
			t.Errorf("the rail %s gives a %T", rail, err)
		}
	}
}

func TestAStatementOfAnotherRailFailsTheRun(t *testing.T) {
	w := world{rail: "acme"}
	w.payOut()
	w.run(t, "id,amount\nR-77,7\n")
	w.rail = "mtn"
	w.run(t, "id,amount,status\nR-77,7,failed\n")
	_, err := w.try(t, "id,amount\nR-77,7\n")
	expect(t, fmt.Sprint(err), "the statement is declared for the rail mtn, but has payments of the rail acme (1 of 1 rows): "+
		"check the file, and the rail of the request or of its saved layout")
}

func TestAStatementOfALaterDayFailsTheRun(t *testing.T) {
	var w world
	w.pay("midnight", contract.Committed, "24h30s", "24h30s")
	w.pay("later", contract.Committed, "169h", "169h")
	w.run(t, "id,amount\nmidnight,10\nlater,10\n")
	_, err := w.try(t, "id,amount\nlater,10\nunknown,10\n")
	expect(t, fmt.Sprint(err), "the statement is not that of 2026-05-31: the first of its payments started on 2026-06-07")
}
