package request

import (
	"context"
	"encoding/json"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
)

// An Authority decides whether a flow may start a transfer. It answers the job itself, or returns nil if the start needs no permission.
type Authority interface {
	StartTransfer(ctx context.Context, job starts.TransferJob) sdk.Outcome[starts.TransferAnswer]
}

// StartHandler serves contract.JobTransferStart. The log decides whether a transfer is new, so the job may come any number of times.
// old is nil if the hub has no operations store.
func StartHandler(engine Engine, tenants *tenant.Directory, old *archive.Archive, authority Authority) sdk.Handler {
	s := starter{engine, tenants, refund.New(engine, tenants, old, time.Now)}
	start := func(ctx context.Context, job sdk.Job[authorizedInput]) sdk.Outcome[starts.TransferAnswer] {
		in := job.Variables
		if outcome := authority.StartTransfer(ctx, in.transferJob(job.JobInfo)); outcome != nil {
			return outcome
		}
		return s.start(ctx, sdk.Job[startInput]{JobInfo: job.JobInfo, Variables: in.startInput})
	}
	return sdk.Handle(contract.JobTransferStart, start)
}

// authorizedInput has raw variables, because a deployed flow may give their names any value.
type authorizedInput struct {
	startInput
	Origin      json.RawMessage `json:"payhubOrigin"`
	Consent     json.RawMessage `json:"consent"`
	Tenant      json.RawMessage `json:"tenantId"`
	PayeeTenant json.RawMessage `json:"payeeTenantId"`
	Amount      json.RawMessage `json:"amount"`
}

func (in authorizedInput) transferJob(info sdk.JobInfo) starts.TransferJob {
	job := starts.TransferJob{Request: in.Request, Check: in.Refund}
	job.JobInfo = info
	read(in.Origin, &job.Origin)
	var consent contract.Result
	read(in.Consent, &consent)
	job.Consented = consent.Outcome == contract.Done
	job.Asked.Origin = in.TransactionID
	read(in.Tenant, &job.Asked.Tenant)
	read(in.PayeeTenant, &job.Asked.PayeeTenant)
	read(in.Payer, &job.Asked.Payer)
	read(in.Payee, &job.Asked.Payee)
	read(in.Amount, &job.Asked.Amount)
	return job
}

// read leaves the zero value for a variable of another form, which then proves nothing.
func read(variable json.RawMessage, into any) { _ = json.Unmarshal(variable, into) }
