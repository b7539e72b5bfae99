package ams

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// settlement is what booking and releasing read: the payment, and what is known of the transfer.
type settlement struct {
	shape.Payment
	Credit            contract.Result `json:"credit"`
	TransferFailed    *bool           `json:"transferFailed"`
	TransactionFailed *bool           `json:"transactionFailed"`
	TransferState     string          `json:"transferState"`
	TransferRetries   int             `json:"transferRetryCount"`
	PaymentRetries    int             `json:"paymentTransferRetry"`
	GSMACorrelationID string          `json:"gsmaCorrelationId"` // set when the transfer went to a mobile money provider
}

// credited is what became of the transfer.
func (s settlement) credited() contract.Result {
	return shape.Committed(s.Credit, s.TransferFailed, s.TransactionFailed, s.TransferState)
}

// sent says whether the transfer may have left the house.
func (s settlement) sent() bool {
	return s.TransferRetries > 0 || s.PaymentRetries > 0 || s.Credit.Outcome != ""
}

// BookFunds serves book-funds: turn the hold into a debit. Where the original forgets to set transferCreateFailed, the flow
// goes on as if it were booked; here it is set by what the ledger says.
func BookFunds(systems jobs.Systems) sdk.Handler {
	return movement[settlement]{
		jobType: "book-funds", operation: contract.OpBook,
		of: func(s settlement) (tenant, key string) { return s.Tenant, s.Key(contract.OpBook) },
		do: func(ctx context.Context, system ams.System, s settlement) ams.Outcome[ams.Receipt] {
			sum, err := shape.Money(s.Debit())
			if err != nil {
				return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "%s", err)
			}
			return system.Book(ctx, ams.BookRequest{
				Reference: ams.Reference(s.Key(contract.OpBook)), Hold: ams.Reference(s.Key(contract.OpHold)), Amount: sum,
			})
		},
		answer: func(s settlement, result contract.Result) shape.Variables {
			answer := failed(shape.VarCreateFailed, result, shape.PayerSide)
			answer[contract.VarBook], answer[contract.VarCredit] = result, s.credited()
			if result.Outcome == contract.Done {
				answer["transferResponse-CREATE"] = shape.TextOf(transferResponse{s.Key(contract.OpHold), "CREATE", result.Reference})
			}
			return answer
		},
	}.handler(systems)
}
