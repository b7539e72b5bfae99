package hooks_test

import (
	"context"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

func bindTariff() []contract.HookCall {
	bank := tenant.Tenant{ID: "bank"}
	bank.Hooks.Payer = tenant.RoleHooks{Fees: []tenant.FeesBinding{{Decision: "tariff"}}, FeeAccount: "fees"}
	return hooks.Bind(new(sdk.Once), hooks.Parties{Payer: bank, Owner: bank.ID, Currency: "USD"})
}

func TestOnlyAStoredCallMayChargeAboveTheBound(t *testing.T) {
	charge := func(calls []contract.HookCall) contract.HookRun {
		evaluate := func(context.Context, string, []byte) ([]byte, string, error) { return []byte("15"), "", nil }
		request := contract.HookRequest{Hooks: calls, Payment: []byte(`{"amount":{"amount":"10","currency":"USD"}}`)}
		run, err := hooks.Run(t.Context(), evaluate, nil, request)
		if err != nil {
			t.Fatal(err)
		}
		return run
	}
	if run := charge(bindTariff()); run.Code != contract.CodeHookFailed || !strings.Contains(run.Reason, "15.00 USD are too high") {
		t.Errorf("a fee of 150 %% gives %+v", run)
	}
	stored := bindTariff()
	stored[0].MaxFee, stored[0].OnlyFeeIDs = money.FeeBound{}, false
	if run := charge(stored); run.Fee.Value != "15.00" {
		t.Errorf("the call of an earlier release gives %+v", run)
	}
	if hooks.Digest(stored) != hooks.Digest(bindTariff()) {
		t.Error("a node of the previous release gets another digest")
	}
}

// A strict hook fails on a field that is missing, so it never takes a fee for 0 that is charged later or under another id.
func TestAHookGetsOnlyTheFeesBeforeIt(t *testing.T) {
	tariff, levy := tenant.FeesBinding{Decision: "tariff"}, tenant.FeesBinding{Decision: "tariff", ID: "levy"}
	tax := tenant.FeesBinding{Decision: "tax", ID: "tax"}
	for name, c := range map[string]struct {
		fees     []tenant.FeesBinding
		isStored bool
		want     string
	}{
		"after the tariff":      {[]tenant.FeesBinding{tariff, tax}, false, `"fees":{"tariff":1.00}`},
		"before the tariff":     {[]tenant.FeesBinding{tax, tariff}, false, `"fees":{}`},
		"after another id":      {[]tenant.FeesBinding{levy, tax}, false, `"fees":{"levy":1.00}`},
		"of an earlier release": {[]tenant.FeesBinding{tax, tariff}, true, `"fees":{"payeetariff":0,"tariff":0}`},
	} {
		bank := tenant.Tenant{ID: "bank"}
		bank.Hooks.Payer = tenant.RoleHooks{Fees: c.fees, FeeAccount: "fees"}
		calls := hooks.Bind(new(sdk.Once), hooks.Parties{Payer: bank, Owner: bank.ID, Currency: "USD"})
		if c.isStored {
			calls[0].OnlyFeeIDs = false
		}
		var got string
		evaluate := func(_ context.Context, decision string, variables []byte) ([]byte, string, error) {
			if decision == tax.Decision {
				got = string(variables)
			}
			return []byte("1"), "", nil
		}
		request := contract.HookRequest{Hooks: calls, Payment: []byte(`{"amount":{"amount":"10","currency":"USD"}}`)}
		if _, err := hooks.Run(t.Context(), evaluate, nil, request); err != nil || !strings.Contains(got, c.want) {
			t.Errorf("%s: the tax gets %s, want %s: %v", name, got, c.want, err)
		}
	}
}
