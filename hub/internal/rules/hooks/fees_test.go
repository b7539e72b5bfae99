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
	if run := charge(bindTariff()); run.Code != contract.CodeHookFailed || !strings.Contains(run.Reason, `fees: {maxFlat: {USD: "15.00"}}`) {
		t.Errorf("a fee of 150 %% gives %+v", run)
	}
	stored := bindTariff()
	stored[0].MaxFee = money.FeeBound{}
	if run := charge(stored); run.Fee.Value != "15.00" {
		t.Errorf("the call of an earlier release gives %+v", run)
	}
	if hooks.Digest(stored) != hooks.Digest(bindTariff()) {
		t.Error("a node of the previous release gets another digest")
	}
}
