package watch

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Recovered returns an error while a payment that was accepted at a time must wait for the recovery after a restore.
type Recovered func(ctx context.Context, accepted time.Time) error

// AwaitRecovery returns systems at which a restored payment neither holds nor pays, because it may have been cancelled after the backup.
// To its flow that is an outage. Queries, bookings, releases and the credits of money that has arrived go on.
func AwaitRecovery(systems jobs.Systems, recovered Recovered) jobs.Systems {
	return func(tenant string) (ams.System, bool) {
		system, known := systems(tenant)
		if !known {
			return nil, false
		}
		return awaiting{system, recovered}, true
	}
}

type awaiting struct {
	ams.System
	recovered Recovered
}

// Hold waits for the recovery.
func (a awaiting) Hold(ctx context.Context, request ams.HoldRequest) ams.Outcome[ams.Receipt] {
	if err := a.check(ctx); err != nil {
		return ams.NotSent[ams.Receipt](err)
	}
	return a.System.Hold(ctx, request)
}

// Credit waits for the recovery, unless it completes a payment.
func (a awaiting) Credit(ctx context.Context, request ams.CreditRequest) ams.Outcome[ams.Receipt] {
	if err := a.check(ctx); err != nil {
		return ams.NotSent[ams.Receipt](err)
	}
	return a.System.Credit(ctx, request)
}

func (a awaiting) check(ctx context.Context) error {
	job, known := observer.JobOf(ctx)
	if !known || job.Payment.Intent(contract.OpHold) == nil {
		return nil
	}
	if job.Payment.Steps().Credit.Outcome == contract.Done {
		return nil
	}
	return a.recovered(ctx, job.AcceptedAt)
}
