package operations

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
)

// settling is the body of POST /api/v1/inbox/{key}/{action}.
type settling struct {
	why
	contract.Attachment
}

// settleEffects say what is done about a message from outside.
var settleEffects = map[contract.InboxAction]string{
	contract.InboxAttach:     "the message is correlated to the target as if it had arrived in time",
	contract.InboxCompensate: "a late posting debits the payer or, if a provider collected the money, credits the payee",
	contract.InboxRefund:     "the payee's credit is reversed, if the account is at this hub",
	contract.InboxDismiss:    "no money moves: the message leaves the exception queue and stays in the log",
}

// settleMessage serves POST /api/v1/inbox/{key}/{action}: a person decides about a message that nobody waited for.
func (a *inboxAPI) settleMessage(r *request) (any, error) {
	if a.exceptions == nil {
		return nil, refuse(http.StatusNotImplemented, "configure hub.tenants", "this hub has no tenants, so it has no exception queue")
	}
	key, err := r.text("key")
	if err != nil {
		return nil, err
	}
	what := contract.InboxAction(r.PathValue("action"))
	effect, known := settleEffects[what]
	if !known {
		return nil, refuse(http.StatusNotFound, "use attach, compensate, refund or dismiss", "unknown action")
	}
	var body settling
	if err := r.read(&body); err != nil {
		return nil, err
	}
	p := plan{kind: contract.ActionSettle, reason: body.Reason, effect: effect, details: contract.ActionDetails{Settle: what}}
	if what == contract.InboxAttach {
		if body.Target == "" {
			return nil, refuse(http.StatusBadRequest, "set target to a correlation key or a process instance key", "target is missing")
		}
		p.details.Attach = &body.Attachment
	}
	p.targets = []contract.ActionTarget{{Message: key, Instance: a.paymentOfMessage(r.Context(), key)}}
	return a.perform(r, p)
}

// paymentOfMessage is the instance of the payment that a message is about, so that the action shows there too; 0 if it is not known.
func (a *inboxAPI) paymentOfMessage(ctx context.Context, key string) int64 {
	if a.store == nil {
		return 0
	}
	m, err := a.store.InboundMessage(ctx, key)
	if err != nil {
		return 0 // the store may be behind, or away: the engine knows the message
	}
	return m.Status.Instance
}

// settle carries out what was decided about a message.
func (a *inboxAPI) settle(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if a.exceptions == nil {
		return failed("this hub has no tenants, so it has no exception queue"), nil
	}
	d := contract.InboxDecision{Action: action.Settle, By: action.By, Note: action.Reason, ActionID: action.ID}
	if action.Attach != nil {
		d.Attachment = *action.Attach
	}
	got, settled, err := a.exceptions.Decide(ctx, t.Message, d)
	switch {
	case gone(err):
		return absent(failed("message %s is not in the exception queue; it may have been resolved", t.Message)), nil
	case err != nil:
		return contract.ActionItem{}, err
	case !settled:
		return failed("%s", got), nil
	}
	return succeeded("%s", got), nil
}
