package backoffice

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/ops"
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
	m := a.storedMessage(r.Context(), key)
	p.targets = []contract.ActionTarget{{Message: key, Instance: m.Status.Instance}} // The action shows at the payment too.
	if m.Name != "" {
		p.effect += strings.TrimSpace(fmt.Sprintf("; the message is %q %s %s", short(m.Name), m.Facts.Amount.Value, m.Facts.Amount.Currency))
	}
	if m.Name == refund.MessageOpenReturn {
		p.effect += "; this books no return, so a real one stays missing from the account, and a refund can pay its money again"
	}
	return a.perform(r, p)
}

// storedMessage returns the zero value if the store is behind or away. The engine knows the message all the same.
func (a *inboxAPI) storedMessage(ctx context.Context, key string) ops.Inbound {
	if a.store == nil {
		return ops.Inbound{}
	}
	m, err := a.store.InboundMessage(ctx, key)
	if err != nil {
		return ops.Inbound{}
	}
	return m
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
