package jobs

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Ask finds a tenant's system and puts one question or order to it, within the time for one call. It is for handlers of
// other vocabularies than this package's: they keep the same rules. Rejected with UNKNOWN_TENANT when there is no system.
func Ask[T any](ctx context.Context, systems Systems, tenant string, ask func(context.Context, ams.System) ams.Outcome[T]) ams.Outcome[T] {
	return call(ctx, systems, tenant, ask)
}

// Became asks what became of an operation. It never fails: what cannot be found out is [contract.Unknown]. The receipt counts with [contract.Done].
func Became(ctx context.Context, systems Systems, request contract.StatusRequest) (contract.Result, ams.Receipt) {
	return askStatus(ctx, systems, request)
}

// Trust takes a receipt for the answer only when it is about the operation that was asked for; else the outcome is unknown.
func Trust(outcome ams.Outcome[ams.Receipt], reference ams.Reference) ams.Outcome[ams.Receipt] {
	return trust(outcome, reference)
}

// Last says whether a failure would cost a job its last retry, and so end in an incident.
func Last(job sdk.JobInfo) bool { return last(job) }

// Refused is a refusal as a result: with a reason of our own, because a system's words may hold personal data.
func Refused(code ams.Code) contract.Result { return rejected(sdk.Rejection{Code: string(code)}) }

// FindAccount is the account of a party that could take part in a payment in this currency now. A read.
func FindAccount(ctx context.Context, systems Systems, request contract.LookupRequest) ams.Outcome[ams.Party] {
	return call(ctx, systems, request.Tenant, func(ctx context.Context, system ams.System) ams.Outcome[ams.Party] {
		return lookUp(ctx, system, request)
	})
}
