// Package lookup finds a party by running a flow, because another node may be the one that reaches its account system or its scheme.
package lookup

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
)

const (
	// Timeout is how long a lookup may take.
	Timeout = 8 * time.Second
	// apiLookup is the namespace of the instances that look a party up.
	apiLookup = "party.lookup"
)

// Result is what an account system, a rail or a scheme knows of a party. It is the zero value if that did not respond.
type Result struct {
	contract.Result
	Name        string `json:"name"`
	Institution string `json:"fspId"`
	Account     string `json:"account"`
	// Attributes are those that an account system's tenant shows.
	Attributes map[string]string `json:"attributes"`
}

// IsRejected reports whether the party is known to be unusable.
func (r Result) IsRejected() bool {
	return r.Outcome == contract.Rejected && r.Code != contract.CodeTimeout
}

// AtTenant asks the account system of holder for a caller. currency may be empty.
func AtTenant(ctx context.Context, engine *sdk.Client, caller, holder string, party contract.Party, currency string) (Result, error) {
	result, err := ByFlow(ctx, engine, caller, flows.AccountValidation, map[string]any{
		contract.VarTenant: holder, contract.VarPayee: party, contract.VarAmount: contract.Amount{Currency: currency},
	})
	result.Institution = holder
	return result, err
}

// AccountOf finds the account of a tenant's customer, even if that cannot be used today.
func AccountOf(ctx context.Context, engine *sdk.Client, tenant string, party contract.Party) (Result, error) {
	return ByFlow(ctx, engine, tenant, flows.AccountValidation, map[string]any{
		contract.VarTenant: tenant, contract.VarPayee: party, contract.VarAmount: contract.Amount{}, "lookupAnyStanding": true,
	})
}

// ByFlow runs a flow that looks a party up, and cancels it after the [Timeout].
func ByFlow(ctx context.Context, engine *sdk.Client, tenant, flow string, variables map[string]any) (Result, error) {
	key := sdk.OnceKey{Tenant: tenant, API: apiLookup, Key: rand.Text()}
	if _, _, err := engine.CreateOnce(ctx, sdk.Once{OnceKey: key, BodyHash: []byte{1}, ProcessID: flow, Variables: variables}); err != nil {
		return Result{}, err
	}
	view, err := engine.Await(ctx, key, Timeout)
	if err != nil {
		return Result{}, err
	}
	if !view.Ended {
		if err := engine.Cancel(ctx, view.Key); status.Code(err) != codes.NotFound {
			return Result{}, err
		}
		return Result{}, nil
	}
	var results struct{ PayeeLookup, Result Result }
	err = json.Unmarshal(view.Variables, &results)
	if results.PayeeLookup.Outcome == "" {
		return results.Result, err
	}
	return results.PayeeLookup, err
}
