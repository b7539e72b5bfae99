package workers

import (
	"context"
	"testing"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	pheegsma "github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/reaper"
)

// wallet is a mobile money provider that says one thing about every transfer.
type wallet struct {
	pheegsma.Provider
	says contract.Outcome
}

func (w wallet) Became(context.Context, string, string) gsma.Answer {
	return gsma.Answer{Result: contract.Result{Outcome: w.says}}
}

// A hold without an end is given back only if nobody who may have carried its transfer says, or may say later, that the payee has the money.
func TestAHoldIsAskedAboutWhereItsTransferMayHaveGone(t *testing.T) {
	says := func(outcome contract.Outcome) reaper.Scheme {
		return func(context.Context, contract.SchemeStateRequest) (contract.Result, error) {
			return contract.Result{Outcome: outcome}, nil
		}
	}
	const none, done, unknown, rejected = contract.None, contract.Done, contract.Unknown, contract.Rejected
	for _, c := range []struct {
		name                    string
		tenant, payee           string
		wallet, mojaloop, local contract.Outcome // "" has no wallet
		want                    contract.Outcome
	}{
		{"to another tenant", "local", "other", "", done, none, none},
		{"to another tenant, who has it", "local", "other", "", none, done, done},
		{"over the scheme", "participant", "", "", rejected, done, rejected},
		{"to a wallet, still on its way", "local", "other", unknown, none, none, unknown},
		{"to a wallet, which has it", "local", "other", done, none, none, done},
		{"to a wallet, which never got it", "local", "", rejected, done, unknown, rejected},
		{"to another tenant, of an institution that also pays to wallets", "local", "other", none, none, done, done},
		{"to a wallet, which refused it, of a participant", "participant", "", rejected, unknown, none, rejected},
		{"over the scheme, of an institution that also pays to wallets", "participant", "", none, unknown, none, unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			wallets := pheegsma.Connector{
				Providers: func(string) (pheegsma.Provider, bool) { return wallet{says: c.wallet}, c.wallet != "" }, Engine: &sdktest.Keys{},
			}
			tenants := []tenant.Tenant{{ID: "local"}, {ID: "participant", Scheme: "mojaloop"}}
			got, err := carriers(tenants, wallets, says(c.mojaloop), says(c.local))(t.Context(), contract.SchemeStateRequest{Tenant: c.tenant, PayeeTenant: c.payee})
			if err != nil || got.Outcome != c.want {
				t.Errorf("%+v %v, want %s", got, err, c.want)
			}
		})
	}
}

func TestNoTraceOfWhatWasSentToAProviderDecidesNothing(t *testing.T) {
	wallets := pheegsma.Connector{Providers: func(string) (pheegsma.Provider, bool) { return wallet{says: contract.None}, true }, Engine: &sdktest.Keys{}}
	if got, err := carriers(nil, wallets, nil, nil)(t.Context(), contract.SchemeStateRequest{AtProvider: true}); err != nil || got.Outcome != contract.Unknown {
		t.Errorf("%+v %v", got, err)
	}
}
