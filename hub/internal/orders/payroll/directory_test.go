package payroll

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/directory"
)

func TestALimitedKeyResolvesOnlyTheTypesOfItsProgramme(t *testing.T) {
	var resolutions atomic.Int32
	adapter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		resolutions.Add(1)
		_, _ = w.Write([]byte(`{"beneficiaries":[{"type":"PERSONAL_ID","id":"N-1","unknown":true}]}`))
	}))
	defer adapter.Close()
	s, owner := serviceWith(t, sdk.ErrNotFound)
	budget := contract.Party{Type: "ACCOUNT_ID", ID: "budget"}
	s.deps.Orders.Directories = directory.Set{owner.ID: {
		BeneficiaryTypes: []string{"PERSONAL_ID"}, Adapter: directory.NewAdapter(adapter.URL, adapter.Client(), nil, 0),
		Programs: map[string]directory.Program{
			"welfare": {Payer: budget, BeneficiaryTypes: []string{"personal_id"}}, "pensions": {Payer: budget},
		},
	}}
	file := SheetFile([]byte("request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n"+
		"a,ACCOUNT_ID,budget,personal_id,N-1,1,USD\n"), "")
	limited := []string{"ACCOUNT_ID/budget"}
	for _, c := range []struct {
		accounts []string
		program  string
		resolves bool
	}{{nil, "", true}, {limited, "", false}, {limited, "pensions", false}, {limited, "welfare", true}} {
		before := resolutions.Load()
		_, err := s.Accept(t.Context(), Request{Tenant: owner, Accounts: c.accounts, Order: contract.BatchOrder{Program: c.program}, File: file})
		if resolved := resolutions.Load() > before; resolved != c.resolves || errors.As(err, new(*intake.ForbiddenError)) == c.resolves {
			t.Errorf("%+v: the adapter got a request: %t, and the error is %v", c, resolved, err)
		}
	}
}
