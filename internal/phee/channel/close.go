package channel

import (
	"context"
	"encoding/json"
	"log/slog"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// known is what a flow knows of its payment when it tells the channel.
type known struct {
	contract.Steps
	TransactionID     string `json:"transactionId"`
	TransferFailed    *bool  `json:"transferFailed"`
	TransactionFailed *bool  `json:"transactionFailed"`
	TransferState     string `json:"transferState"`
	TransferRetries   int    `json:"transferRetryCount"`
	PaymentRetries    int    `json:"paymentTransferRetry"`
	PayerConfirmed    *bool  `json:"payerConfirmed"`
}

// tell serves a job that reports to the channel. set gives the steps that are still open, for the payment's state.
func tell(jobType string, level slog.Level, set func(known) shape.Variables) sdk.Handler {
	return sdk.Handle(jobType, func(ctx context.Context, j sdk.Job[known]) sdk.Outcome[shape.Variables] {
		answer := set(j.Variables)
		// No variables in the log: they are personal data, and the payment's id finds them.
		j.Log.Log(ctx, level, "notified the channel", "transaction", j.Variables.TransactionID, "state", after(j.Variables, answer))
		return sdk.Done(answer)
	})
}

// after is the payment's state once the answer's variables are set.
func after(k known, answer shape.Variables) contract.State {
	text, err := json.Marshal(answer)
	if err == nil {
		err = json.Unmarshal(text, &k.Steps)
	}
	if err != nil {
		return contract.InDoubt
	}
	return k.Status().State
}

// settling ends a payment that is through. In a payee's flow the payer's side is another institution's, which ordered it.
func settling(k known) shape.Variables {
	if k.Credit.Outcome == contract.Done && k.Hold.Outcome == "" && k.Book.Outcome == "" {
		return shape.Variables{contract.VarBook: contract.Result{Outcome: contract.Done, Source: contract.ChannelPeer}}
	}
	return shape.Variables{}
}

// nothing is for what leaves no step open.
func nothing(known) shape.Variables { return shape.Variables{} }

// sent says whether a transfer may be on its way to the payee.
func (k known) sent() bool { return k.TransferRetries > 0 || k.PaymentRetries > 0 }

// closing ends a payment that the flow gives up. Before anything was held it names the step that had no answer; after the
// transfer was sent it says that nobody knows what became of it.
func closing(k known) shape.Variables {
	status := k.Status()
	switch {
	case k.Credit.Outcome == contract.Rejected && k.Release.Outcome == "" && k.Hold.Reference == "": // a payee's flow: the hold is the payer's
		return shape.Variables{contract.VarRelease: contract.Result{Outcome: contract.Done, Source: contract.ChannelPeer}}
	case status.State == contract.Received && k.Hold.Outcome == "":
		step, result := k.open()
		return shape.Variables{step: result}
	case status.State == contract.Reserved && k.sent():
		return shape.Variables{contract.VarCredit: shape.Committed(k.Credit, k.TransferFailed, k.TransactionFailed, k.TransferState)}
	}
	return shape.Variables{}
}

// open is the first step without an answer, and the answer that it gets by being given up.
func (k known) open() (string, contract.Result) {
	late := contract.Result{Outcome: contract.Rejected, Code: contract.CodeTimeout, Source: contract.SourceTimer}
	switch {
	case k.PayeeLookup.Outcome == "":
		late.Reason = "the payee lookup got no response"
		return contract.VarPayeeLookup, late
	case k.PayerConfirmed != nil && !*k.PayerConfirmed:
		return contract.VarQuote, contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Reason: "the payer declined"}
	case k.Quote.Outcome == "":
		late.Reason = "no quote came in time"
	default:
		late.Reason = "the flow aborted the payment before anything was held"
		late.Code, late.Source = contract.CodeOther, ""
	}
	return contract.VarQuote, late
}
