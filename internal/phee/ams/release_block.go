package ams

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Became asks a scheme or provider what became of a payment's transfer: Done, Rejected or Unknown.
type Became func(ctx context.Context, tenant, transactionID string) contract.Result

// ReleaseBlock serves release-block: give the payer's hold back. The flows also come here when nobody has said what became of
// the transfer (a condition on a variable that was never set): then became is asked, and nothing is released while the
// payee may have the money. The scheme or provider is also queried when an operator reports a failure.
func ReleaseBlock(systems jobs.Systems, became Became) sdk.Handler {
	refuse := func(credit contract.Result) shape.Variables {
		reason := "the transfer's outcome is not known: the hold stays until it is"
		if credit.Outcome == contract.Done {
			reason = "the transfer was committed: the hold must be booked"
		}
		return shape.Variables{
			shape.VarReleaseFailed: true, contract.VarCredit: credit,
			shape.VarError: shape.TextOf(shape.ErrorOf("4000", reason)), "errorCode": "4000",
		}
	}
	known := func(ctx context.Context, s settlement) contract.Result {
		credit := s.credited()
		hearsay := credit.Outcome == contract.Rejected && s.Credit.Outcome != contract.Rejected
		if hearsay && (s.GSMACorrelationID != "" || s.TransferRetries > 0) {
			credit = contract.Result{Outcome: contract.Unknown}
		}
		if credit.Outcome != contract.Unknown {
			return credit
		}
		if !s.sent() {
			return contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Reason: "the transfer was never sent"}
		}
		if became != nil {
			credit = became(ctx, s.Tenant, s.TransactionID)
			if credit.Outcome == contract.None && hearsay && s.GSMACorrelationID == "" { // only a scheme that responds at once says None
				return s.credited()
			}
			if credit.Outcome == contract.None {
				credit.Outcome, credit.Reason = contract.Unknown, "the scheme has no trace of the transfer yet: it may still arrive"
			}
		}
		return credit
	}
	return movement[settlement]{
		jobType: "release-block", operation: contract.OpRelease,
		of: func(s settlement) (tenant, key string) { return s.Tenant, s.Key(contract.OpRelease) },
		allowed: func(ctx context.Context, s settlement) (shape.Variables, bool) {
			credit := known(ctx, s)
			return refuse(credit), credit.Outcome == contract.Rejected
		},
		do: func(ctx context.Context, system ams.System, s settlement) ams.Outcome[ams.Receipt] {
			return system.Release(ctx, ams.ReleaseRequest{
				Reference: ams.Reference(s.Key(contract.OpRelease)), Hold: ams.Reference(s.Key(contract.OpHold)),
			})
		},
		answer: func(s settlement, result contract.Result) shape.Variables {
			credit := s.credited()
			if credit.Outcome == contract.Unknown { // allowed said so, or nothing would have been released
				credit = contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: shape.SourceScheme, Reason: "the transfer did not take place"}
			}
			answer := shape.Variables{contract.VarRelease: result, contract.VarCredit: credit, shape.VarReleaseFailed: result.Outcome != contract.Done}
			if result.Outcome != contract.Done { // else errorInformation goes on saying why the transfer failed
				answer.With(failed(shape.VarReleaseFailed, result, shape.PayerSide))
			}
			return answer
		},
	}.handler(systems)
}
