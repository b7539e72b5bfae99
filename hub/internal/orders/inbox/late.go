package inbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// payment reads the instance that the message belongs to. It has no variables if it is not known; ErrNotDone while it runs.
func (w *work) payment(ctx context.Context) (variables map[string]json.RawMessage, s standing, err error) {
	if w.s.Instance == 0 { // an orphan's alias may have been bound since
		owner, err := w.whose(ctx)
		if owner == nil {
			return nil, s, err
		}
		w.s.Instance = owner.key
	}
	v, err := w.engine.LookupInstance(ctx, w.s.Instance)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, s, nil
	}
	if err != nil {
		return nil, s, err
	}
	if !v.Ended {
		return nil, s, fmt.Errorf("%w: the payment still runs, and may move money itself; attach the message to it, or wait for its end",
			ErrNotDone)
	}
	if err = json.Unmarshal(v.Variables, &variables); err != nil {
		return nil, s, err
	}
	contract.NameIncoming(variables)
	variables[contract.VarInstance] = strconv.AppendInt(nil, v.Key, 10)
	s, err = w.standingOf(v, variables)
	return variables, s, err
}

// Obstacle says why a message cannot be compensated or refunded, as far as the instance of its payment shows that; "" if it can.
func (b *Inbox) Obstacle(action contract.InboxAction, m contract.Inbound, payment sdk.InstanceView) string {
	var variables map[string]json.RawMessage
	if !payment.Ended || json.Unmarshal(payment.Variables, &variables) != nil || variables == nil {
		return "the payment still runs, or cannot be read"
	}
	contract.NameIncoming(variables)
	if action == contract.InboxRefund && variables[contract.VarPayeeTenant] == nil {
		return "the payee is at another institution, and its credit cannot be reversed here"
	}
	s, err := b.standingOf(payment, variables)
	if err != nil {
		return err.Error()
	}
	return s.obstacle(action, m)
}

// standingOf reads a payment and its variables, named by contract.NameIncoming. What a flow keeps in another shape counts as not set.
func (b *Inbox) standingOf(view sdk.InstanceView, variables map[string]json.RawMessage) (s standing, err error) {
	s.Progress, err = b.late.Progress(view, variables)
	text, _ := json.Marshal(variables) // They were read from JSON.
	_ = json.Unmarshal(text, &s)
	return s, err
}

// confirms reports whether a success only repeats what an ended payment knows. owner may be nil.
func (w *work) confirms(ctx context.Context, owner *owner) (bool, error) {
	if owner == nil || owner.running || w.s.Contradicts != 0 || !IsSuccess(w.m.Facts.State) {
		return false, nil
	}
	view, err := w.engine.LookupInstance(ctx, owner.key)
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	return err == nil && w.late.Confirms(w.m, view), err
}

// markInDoubt links a late result to the payment that it contradicts, so that status reads report IN_DOUBT.
func (w *work) markInDoubt(ctx context.Context, owner *owner) error {
	if !ReportsAbort(w.m) && !IsSuccess(w.m.Facts.State) {
		return nil
	}
	view, err := w.engine.LookupInstance(ctx, owner.key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	doubt, err := w.late.Doubt(w.m, view)
	hasCaller := doubt.Payment.TransactionID != ""
	if err == nil && hasCaller {
		_, err = w.lead(ctx, doubt.Payment)
	}
	if err != nil || doubt.TransferID == "" {
		return err
	}
	err = w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APILate, Key: doubt.TransferID}, w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		return nil
	}
	if err == nil && !hasCaller {
		w.s.After = w.s.Instance
	}
	return err
}
