package tenant_test

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

func TestThePayeesInstitutionIsNeverGuessed(t *testing.T) {
	const refused, byScheme = "refused", ""
	d, err := tenant.Local("f", "ledger", "green", "blue")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ scheme, defaultPayee, partyType, named, want string }{
		{tenant.SchemeLocal, "", "MSISDN", "", refused},
		{tenant.SchemeLocal, "", "ACCOUNT_ID", "", refused},
		{tenant.SchemeLocal, "", "ACCOUNT_ID", "blue", "blue"},
		{tenant.SchemeLocal, "", "MSISDN", "red", refused},
		{tenant.SchemeLocal, "blue", "MSISDN", "", "blue"},
		{tenant.SchemeLocal, "blue", "MSISDN", "green", "green"},
		{tenant.SchemeLocal, "blue", "ACCOUNT_ID", "", refused},
		{tenant.SchemeLocal, "blue", "ALIAS", "", refused},
		{tenant.SchemeLocal, "green", "ACCOUNT_ID", "", "green"},
		{tenant.SchemeMojaloop, "", "ALIAS", "", byScheme},
		{tenant.SchemeMojaloop, "", "ACCOUNT_ID", "", refused},
		{tenant.SchemeMojaloop, "blue", "ACCOUNT_ID", "", refused},
		{tenant.SchemeMojaloop, "green", "ACCOUNT_ID", "", "green"},
		{tenant.SchemeMojaloop, "", "ACCOUNT_ID", "red", "red"},
	} {
		caller, _ := d.Get("green")
		caller.Scheme, caller.DefaultPayee = c.scheme, cmp.Or(c.defaultPayee, caller.DefaultPayee)
		payee, err := d.Payee(caller, contract.Party{Type: c.partyType, ID: "1001"}, c.named)
		if err != nil {
			payee.ID = refused
		}
		if payee.ID != c.want {
			t.Errorf("%+v gives %q, %v", c, payee.ID, err)
		}
	}
}

func TestARouteMatchesEachSpellingOfAPhoneNumber(t *testing.T) {
	owner := tenant.Tenant{Country: "KE", Routes: []tenant.Route{{Prefix: "2547", Rails: []string{"wallets"}}}}
	for _, written := range []string{"254712000112", "+254712000112", "00254712000112", "0712000112"} {
		if _, found := owner.RouteFor(contract.Party{Type: "MSISDN", ID: written}, "KES"); !found {
			t.Errorf("%s has no route", written)
		}
	}
}

func TestMistakesAreRefused(t *testing.T) {
	good := tenant.Tenant{ID: "a"}
	for want, change := range map[string]func(*tenant.Tenant){
		"an id has":              func(t *tenant.Tenant) { t.ID = "a b" },
		"no flow":                func(t *tenant.Tenant) { t.Flows = map[string]string{tenant.PurposeTransfer: ""} },
		"must be local":          func(t *tenant.Tenant) { t.Scheme = "swift" },
		"is not a known purpose": func(t *tenant.Tenant) { t.Flows = map[string]string{"transfers": "f"} },
		"is not a tenant":        func(t *tenant.Tenant) { t.DefaultPayee = "x" },
		"answerTime is -1s":      func(t *tenant.Tenant) { t.Times.AnswerTime = -time.Second },
		"neither 409 nor ":       func(t *tenant.Tenant) { t.ConflictStatus = 500 },
	} {
		bad := good
		change(&bad)
		if _, err := tenant.New(bad); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want ...%s...", bad, err, want)
		}
	}
	if _, err := tenant.New(good, good); err == nil {
		t.Error("the same tenant twice is accepted")
	}
}

func TestEveryPurposeHasAFlowOfItsOwn(t *testing.T) {
	d, err := tenant.New(tenant.Tenant{
		ID:    "a",
		Flows: map[string]string{tenant.PurposeTransfer: "pay", tenant.PurposeRefund: "refund-{dfspid}"},
	})
	if err != nil {
		t.Fatal(err)
	}
	a, _ := d.Get("a")
	for purpose, want := range map[string]string{tenant.PurposeTransfer: "pay", tenant.PurposeRefund: "refund-a", tenant.PurposeCollection: ""} {
		if flow, ok := a.FlowFor(purpose); flow != want || ok != (want != "") {
			t.Errorf("%s: %q %v, want %q", purpose, flow, ok, want)
		}
	}
}

func TestPinsAreSplitFromFlows(t *testing.T) {
	a := tenant.Tenant{ID: "a", Flows: map[string]string{"payout": "out-{dfspid}@3", "refund": "back@v1.2", "collection": "in"}}
	for purpose, want := range map[string]string{"payout": "out-a", "refund": "back", "collection": "in"} {
		if flow, _ := a.FlowFor(purpose); flow != want {
			t.Errorf("%s: %q, want %q", purpose, flow, want)
		}
	}
	if _, err := tenant.New(a); err != nil || !maps.Equal(a.Pins(), map[string]string{"out-a": "3", "back": "v1.2"}) {
		t.Errorf("got %v, %v", a.Pins(), err)
	}
	for _, wrong := range []string{"x@", "x@0", "x@-1", "x-{scheme}@1", "pay@2", "pay"} {
		if _, err := tenant.New(tenant.Tenant{ID: "a", Flows: map[string]string{"payout": "pay@1", "refund": wrong}}); err == nil {
			t.Errorf("%s is accepted", wrong)
		}
	}
}

func TestAMessageOrALogGetsNoSecretOfATenant(t *testing.T) {
	a := tenant.Tenant{ID: "a", AccountSystem: tenant.AccountSystem{Password: "hunter2"}}
	var out strings.Builder
	fmt.Fprintf(&out, "%v %+v", a, struct{ Tenant tenant.Tenant }{a})
	slog.New(slog.NewJSONHandler(&out, nil)).Info("paid", "tenant", a)
	if strings.Contains(out.String(), a.AccountSystem.Password) {
		t.Error(out.String())
	}
}

func TestWhoseFlowsAnswerTheScheme(t *testing.T) {
	for _, c := range []struct {
		pays, setting string
		phee          bool
	}{
		{"", "", false},
		{"my-transfer", "", false},
		{"my-transfer-{dfspid}", "", false},
		{"PayerFundTransfer-{dfspid}", "", true},
		{"payer-fund-transfer-greenbank", "", true},
		{"my-transfer", "phee", true},
		{"PayerFundTransfer-{dfspid}", "payhub", false},
	} {
		a := tenant.Tenant{Scheme: "mojaloop", Flows: map[string]string{"payment-transfer": c.pays}, Mojaloop: tenant.Mojaloop{Flows: c.setting}}
		if a.UsesPheeFlows() != c.phee {
			t.Errorf("%+v does not hold", c)
		}
	}
}
