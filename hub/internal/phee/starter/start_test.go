package starter

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/observer"
)

// transfer returns a launcher without an engine, and the routed request of a transfer between its two tenants.
func transfer(t *testing.T) (*Launcher, intake.Request, tenant.Tenant) {
	t.Helper()
	tenants, err := tenant.New(tenant.Tenant{ID: "green"}, tenant.Tenant{ID: "blue"})
	if err != nil {
		t.Fatal(err)
	}
	owner, _ := tenants.Get("green")
	return &Launcher{Next: intake.NewStarter(nil, tenants, nil), Tenants: tenants}, intake.Request{
		Once: sdk.Once{
			OnceKey: sdk.OnceKey{Tenant: "green", API: journal.APITransfer, Key: "p1"}, ProcessID: "own-flow",
			Variables: map[string]string{"note": "rent", "timer": "PT45S"},
		},
		Terms:    payment.Terms{TransactionID: "p1", Tenant: "green", PayeeTenant: "blue", Amount: contract.Amount{Value: "10", Currency: "USD"}},
		Unplaced: true,
	}, owner
}

func TestOnlyAPlainOrderMayRunWithoutLegs(t *testing.T) {
	_, plain, _ := transfer(t)
	if needsLegs(plain) {
		t.Error("a plain transfer needs legs")
	}
	for name, change := range map[string]func(*intake.Request){
		"a placed payment":      func(r *intake.Request) { r.Unplaced = false },
		"one with confirm":      func(r *intake.Request) { r.Terms.ConfirmMillis = 1 },
		"a scheduled one":       func(r *intake.Request) { r.Terms.ExecuteAt = 1 },
		"one that a flow began": func(r *intake.Request) { r.Terms.Start = &payment.Start{} },
	} {
		r := plain
		if change(&r); !needsLegs(r) {
			t.Errorf("%s may run without legs", name)
		}
	}
}

// With legs, each of these would debit or credit an account of the hub in place of the party outside.
func TestTheHubExecutesNoPaymentWhoseOtherSideOnlyItsFlowKnows(t *testing.T) {
	l, plain, _ := transfer(t)
	for name, change := range map[string]func(*intake.Request){
		"a collection outside a rail": func(r *intake.Request) { r.Once.API = journal.APICollection },
		"a GSMA transaction":          func(r *intake.Request) { r.Once.API = journal.APIGSMATransaction },
		"a payee without a tenant":    func(r *intake.Request) { r.Terms.PayeeTenant = "" },
	} {
		r := plain
		change(&r)
		if _, _, err := l.Next.Launch(t.Context(), r); !errors.Is(err, intake.ErrNoPlace) {
			t.Errorf("%s gives %v", name, err)
		}
	}
}

func TestASupersededRowStartsNoPaymentFlow(t *testing.T) {
	l, r, owner := transfer(t)
	r.Superseded = true
	once, err := l.withoutLegs(r, owner)
	if err != nil || once.ProcessID != flows.PaymentRecord || once.Journal != nil {
		t.Fatalf("it starts %+v, with the error %v", once, err)
	}
	variables, _ := json.Marshal(once.Variables)
	if s := journal.StatusOfVariables(variables); s.State != contract.Aborted || s.Code != payment.CodeCancelled {
		t.Errorf("its status is %+v", s)
	}
}

func TestACollectionIsDeclaredAndGetsItsDialect(t *testing.T) {
	l, r, owner := transfer(t)
	r.Once.API, r.Channel.Dialect = journal.APICollection, map[string]any{"timer": "PT9S"}
	once, err := l.withoutLegs(r, owner)
	if err != nil {
		t.Fatal(err)
	}
	if variables, _ := json.Marshal(once.Variables); string(variables) != `{"note":"rent","timer":"PT9S"}` {
		t.Errorf("its variables are %s", variables)
	}
	if terms := once.Journal.Variables.(observer.Terms); !terms.Declared.Collection || !terms.CheckPostings {
		t.Errorf("its terms are %+v", terms)
	}
}
