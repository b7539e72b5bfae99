package ams

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// TransferValidation serves transfer-validation and transfer-validation-paygops: would the account system take a collection for this
// account? Whichever system it is, the tenant's is asked.
func TransferValidation(jobType string, systems jobs.Systems) sdk.Handler {
	return read(jobType,
		func(ctx context.Context, _ sdk.JobInfo, p shape.Payment) ams.Outcome[shape.Variables] {
			found := jobs.FindAccount(ctx, systems, contract.LookupRequest{Tenant: p.Tenant, Party: p.To(), Currency: p.Sum().Currency})
			return then(found, func(a ams.Party) ams.Outcome[shape.Variables] {
				return ams.Done(shape.Variables{
					shape.VarPartyLookupFailed: false, shape.VarAccount: string(a.Account),
					contract.VarPayeeLookup: contract.LookupResult{Result: contract.Result{Outcome: contract.Done}, Account: string(a.Account)},
				})
			})
		},
		func(_ shape.Payment, r contract.Result) shape.Variables {
			return failed(shape.VarPartyLookupFailed, r, shape.PayeeSide).With(shape.Variables{contract.VarPayeeLookup: contract.LookupResult{Result: r}})
		})
}
