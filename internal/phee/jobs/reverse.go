package jobs

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Reverse serves contract.JobReverse: undo a booking or credit, and fence its key.
func Reverse(systems Systems) sdk.Handler {
	return movement[contract.ReverseRequest]{
		jobType: contract.JobReverse, operation: contract.OpReverse,
		of: func(r contract.ReverseRequest) (tenant, key string) { return r.Tenant, r.Key },
		do: func(ctx context.Context, system ams.System, r contract.ReverseRequest) ams.Outcome[ams.Receipt] {
			return system.Reverse(ctx, ams.ReverseRequest{Reference: ams.Reference(r.Key), Original: ams.Reference(r.OriginalKey), Reason: r.Reason})
		},
	}.handler(systems)
}
