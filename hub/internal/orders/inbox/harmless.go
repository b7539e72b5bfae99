package inbox

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/journal"
)

// harmless returns why a late Mojaloop callback needs no operator, or "" if it may need one. owner may be nil.
func harmless(ctx context.Context, w *work, owner *owner) (string, error) {
	if w.m.Channel != contract.ChannelMojaloop {
		return "", nil
	}
	switch w.m.Name {
	case contract.MessageParties, contract.MessageServices: // it names no payment, so it never has an owner
		return "a late response to a party lookup moves no money", nil
	case contract.MessageQuotes, contract.MessageFXQuotes: // the payee gets one without an owner if the payer is unreachable
		return "a late response to a quote request moves no money", nil
	}
	if owner == nil {
		return expiredUnseen(w), nil
	}
	switch w.m.Name {
	case contract.MessageBulkTransfers:
		if w.s.Contradicts == 0 {
			return "each transfer of a bulk queries its own outcome", nil
		}
	case contract.MessageFXTransfers:
		return "the switch commits or aborts a conversion together with its transfer", nil
	case contract.MessageTransfers:
		return agreesWithPayment(ctx, w, owner)
	}
	return "", nil
}

// expiredUnseen is harmless for a callback without a payment. The switch offers a transfer only once, and reports its expiry also to
// a payee that was unreachable then.
func expiredUnseen(w *work) string {
	const transferExpired = "3303"
	answer, readable := schemeAnswer(w)
	if !readable || w.m.Name != contract.MessageTransfers || answer.SchemeCode != transferExpired {
		return ""
	}
	if len(w.s.Silent) > 0 { // a peer that has not responded may have the payment
		return ""
	}
	return "it reports the expiry of a transfer that never arrived"
}

func schemeAnswer(w *work) (answer contract.SchemeAnswer, readable bool) {
	var said struct {
		Answer contract.SchemeAnswer `json:"answer"`
	}
	err := json.Unmarshal(w.m.Variables, &said)
	return said.Answer, err == nil
}

// agreesWithPayment is harmless for a callback about a transfer.
func agreesWithPayment(ctx context.Context, w *work, owner *owner) (string, error) {
	answer, readable := schemeAnswer(w)
	if !readable {
		return "", nil
	}
	view, err := w.engine.LookupInstance(ctx, owner.key)
	if errors.Is(err, sdk.ErrNotFound) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	state := journal.Read(view).Status().State
	undecided := answer.State == string(contract.Received) || answer.State == string(contract.Reserved)
	switch {
	case state.Final() && undecided:
		return "it reports an earlier state of a payment that is " + string(state), nil
	case state == contract.Aborted && (answer.Outcome == contract.Rejected || answer.State == string(contract.Aborted)):
		return "it reports a failure of a payment that is ABORTED", nil
	case state == contract.Committed && answer.State == string(contract.Committed) && w.s.Contradicts == 0:
		return "it confirms a payment that is COMMITTED", nil
	}
	return "", nil
}
