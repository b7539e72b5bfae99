package backoffice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment/journal"
)

// decision is the body of POST /api/v1/transfers/{id}/decide.
type decision struct {
	why
	Decision  contract.Decision  `json:"decision"`
	Operation contract.Operation `json:"operation"` // the one that is in doubt, as the payment says, without
	Reference string             `json:"reference"`
}

// decisionEffects say what a decision about an operation does.
var decisionEffects = map[contract.Decision]string{
	contract.DecideDone:     "the payment continues as if its account system had confirmed the %s",
	contract.DecideRejected: "the payment continues as if its account system had rejected the %s",
	contract.DecideRetry:    "the account system is queried again now for the %s",
}

// transferActions retries, decides, refunds and assigns payments.
type transferActions struct {
	store    *ops.Store
	engine   Engine
	refunds  Refunds
	assigner assigner
	// systems finds a tenant's account system, which has the holders of accounts. It may be nil.
	systems func(tenant string) (ams.System, bool)
	// intake assigns parts. It is nil in a program that does its own wiring.
	intake  *intake.Service
	perform performFunc
	// bookExpired is nil on a node that serves no payments.
	bookExpired bookReturn
}

// decideTransfer serves POST /api/v1/transfers/{id}/decide: a person says what became of an operation that no account system
// gives an answer about.
func (a *transferActions) decideTransfer(r *request) (any, error) {
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	var d decision
	if err := r.read(&d); err != nil {
		return nil, err
	}
	decisions := []contract.Decision{contract.DecideDone, contract.DecideRejected, contract.DecideRetry, contract.DecideResend}
	switch {
	case !slices.Contains(decisions, d.Decision):
		return nil, wrong("decision must be one of %v", decisions)
	case !printable(string(d.Operation), 128):
		return nil, wrong("operation must be printable text of at most 128 bytes")
	case !printable(d.Reference, 128):
		return nil, wrong("reference must be printable text of at most 128 bytes")
	}
	t, err := a.store.Transfer(r.Context(), id)
	if err != nil {
		return nil, err
	}
	if t, err = transferOfRefund(r.Context(), a.store, t); err != nil {
		return nil, err
	}
	now, view, err := lookupStatus(r.Context(), a.engine, t.InstanceKey)
	if p := journal.WithLegs(view); p != nil {
		planned, err := planDecision(t, p, d)
		if err != nil {
			return nil, err
		}
		return a.perform(r, planned)
	}
	switch {
	case err != nil:
		return nil, err
	case d.Decision == contract.DecideResend:
		return nil, errNoResend
	case d.Operation != "" && !slices.Contains(contract.Operations(), d.Operation):
		return nil, wrong("operation must be one of %v", contract.Operations())
	case t.Late != nil && t.State != string(contract.InDoubt):
		return nil, refuse(http.StatusConflict, "only a payment that is IN_DOUBT needs a decision", "the payment is %s", t.State)
	case t.Late != nil && t.Reason != now.Reason: // equal if the message was dismissed
		return nil, refuse(http.StatusConflict, "resolve the message: POST /api/v1/inbox/"+t.Late.InboundKey+"/compensate, refund or dismiss", "%s", t.Reason)
	case now.State != contract.InDoubt:
		return nil, refuse(http.StatusConflict, "only a payment that is IN_DOUBT needs a decision", "the payment is %s", now.State)
	case view.Ended && len(view.Journal) > 0:
		if fact := contradictionOf(view, d.Decision); fact != "" {
			return nil, refuse(http.StatusConflict, "make the accounts agree with it, then decide the other way",
				"the decision cannot be %s: %s", d.Decision, fact)
		}
		return a.perform(r, plan{
			kind: contract.ActionDecide, reason: d.Reason, targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Instance: t.InstanceKey}},
			effect: endedEffect[d.Decision], details: contract.ActionDetails{Decision: d.Decision, Reference: d.Reference},
		})
	case view.Ended:
		return nil, refuse(http.StatusConflict, "settle it in the account systems, using the idempotency keys of its movements", "the payment stays in doubt: its flow has ended and cannot accept a decision")
	case view.Stuck:
		return nil, refuse(http.StatusConflict, "fix the cause, then retry the payment", "the payment is blocked by an incident and is not waiting for a decision")
	}
	if d.Operation == "" {
		d.Operation = contract.Operation(now.Step)
	}
	return a.perform(r, plan{
		kind: contract.ActionDecide, reason: d.Reason, targets: []contract.ActionTarget{{TransactionID: t.TransactionID, Instance: t.InstanceKey}},
		effect:  fmt.Sprintf(decisionEffects[d.Decision], d.Operation),
		details: contract.ActionDetails{Decision: d.Decision, Operation: d.Operation, Reference: d.Reference},
	})
}

// lookupStatus returns the state of a payment, and its instance, as the engine knows them now.
func lookupStatus(ctx context.Context, engine Engine, instance int64) (contract.Status, sdk.InstanceView, error) {
	view, err := engine.LookupInstance(ctx, instance)
	if err != nil {
		return contract.Status{}, view, err
	}
	return journal.Read(view).Status(), view, nil
}

// decisionTime is how long a decision is offered to a flow that asks its account system just then, and memory how long it is
// remembered who got it.
const (
	decisionTime   = 5 * time.Second
	decisionMemory = 24 * time.Hour
)

// recoveries are the variables by which flows of Payment Hub EE are told what a person decided.
var recoveries = map[contract.Decision]map[string]any{
	contract.DecideDone:     {"transferState": "COMMITTED", "transferFailed": false},
	contract.DecideRejected: {"transferFailed": true},
	contract.DecideRetry:    {},
}

// decide tells a payment what became of an operation: one of our own flows, or one of Payment Hub EE. With variables it is one of those, that
// wants them.
func (a *transferActions) decide(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (item contract.ActionItem, err error) {
	if action.Variables == nil && t.Instance != 0 {
		view, err := a.engine.LookupInstance(ctx, t.Instance)
		unnamed := action.Operation == ""
		if err != nil && (unnamed || !gone(err) && !errors.Is(err, sdk.ErrNotSupported)) {
			return item, err
		}
		if p := journal.WithLegs(view); p != nil {
			return a.decideLegs(ctx, action, view, p)
		}
		if unnamed && view.Ended { // of a released flow, only a decision about an ended payment names no operation
			return a.decideEnded(ctx, action, view)
		}
	}
	messages := []sdk.Message{
		{
			Name: contract.MessageOperatorDecision, CorrelationKey: contract.Key(t.TransactionID, action.Operation), ID: action.ID,
			Variables: contract.OperatorMessage{Operator: contract.OperatorDecision{
				Decision: action.Decision, Reference: action.Reference, Reason: action.Reason, By: action.By,
			}},
		},
		{Name: contract.MessageManualRecovery, CorrelationKey: t.TransactionID, ID: action.ID, Variables: recoveries[action.Decision]},
	}
	what := fmt.Sprintf("%s is %s", action.Operation, action.Decision)
	if action.Variables != nil {
		messages, what = messages[1:], "it has the variables"
		messages[0].Variables = action.Variables
	}
	item = absent(failed("the payment is not waiting for a decision"))
	err = eventually(ctx, decisionTime, func(ctx context.Context) (bool, error) {
		for _, m := range messages {
			o, err := a.engine.PublishRemembered(ctx, m, decisionMemory)
			if err != nil {
				return false, err
			}
			if len(o.Instances) > 0 {
				item = succeeded("the payment continues: %s", what)
				return true, nil
			}
		}
		return false, nil
	})
	return item, err
}
