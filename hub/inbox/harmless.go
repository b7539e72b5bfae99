package inbox

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/journal"
)

// harmless returns why a late Mojaloop callback needs no operator, or "" if it may need one. owner may be nil.
func (w *work) harmless(ctx context.Context, owner *owner) (string, error) {
	if owner == nil || w.m.Channel != contract.ChannelMojaloop {
		return "", nil
	}
	switch w.m.Name {
	case contract.MessageQuotes, contract.MessageFXQuotes:
		return "a late response to a quote request moves no money", nil
	case contract.MessageFXTransfers:
		return "the switch commits or aborts a conversion together with its transfer", nil
	case contract.MessageTransfers:
		return w.agreesWithPayment(ctx, owner)
	}
	return "", nil
}

// agreesWithPayment is harmless for a callback about a transfer.
func (w *work) agreesWithPayment(ctx context.Context, owner *owner) (string, error) {
	var said struct {
		Answer contract.SchemeAnswer `json:"answer"`
	}
	if json.Unmarshal(w.m.Variables, &said) != nil {
		return "", nil
	}
	view, err := w.engine.LookupInstance(ctx, owner.key)
	if errors.Is(err, sdk.ErrNotFound) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	state, answer := journal.Read(view).Status().State, said.Answer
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
