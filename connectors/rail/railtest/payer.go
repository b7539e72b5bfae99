package railtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
)

var actionRule = rule{
	"the payer's action ends the operation",
	"return pending until the payer has paid, and pending with otpRequired after a wrong password", payerActs,
}

var errNoPayer = unproven{"the collection waits for its payer", "let the kit play the payer with --visit or --otp"}

func (t trial) canAct(action rail.ActionType) bool {
	return action == rail.ActionRedirect && t.Visit != nil || action == rail.ActionOTP && t.OTP != ""
}

// act plays the payer if a result asks for one, and returns the result after that.
func (t trial) act(ctx context.Context, op rail.Operation, asking rail.Result) (rail.Result, error) {
	action := asking.Action
	if !t.canAct(action.Type) {
		return asking, nil
	}
	if err := action.Validate(); err != nil {
		return asking, err
	}
	if action.Type == rail.ActionRedirect {
		asking.Action = rail.Action{}
		return asking, t.Visit(ctx, action.URL)
	}
	authorizer, authorizes := t.Rail.(rail.Authorizer)
	if !authorizes {
		return asking, errors.New("the rail asks for a one-time password, and is no rail.Authorizer")
	}
	return authorizer.Authorize(ctx, op, t.OTP), nil
}

func payerActs(ctx context.Context, t trial) error {
	if t.Visit == nil && t.OTP == "" {
		return skip("the kit plays a payer only with --visit or --otp")
	}
	if t.Paid.ID == "" {
		return noParty("--party")
	}
	op := t.operation(t.Paid)
	sent := t.send(ctx, op)
	op.ProviderReference = sent.ProviderReference
	early := t.query(ctx, op)
	if early.State != rail.Pending && early.State != rail.Unknown {
		return expect("a query before the payer has acted", early, rail.Pending)
	}
	sent.Action = cmp.Or(sent.Action, early.Action)
	if !t.canAct(sent.Action.Type) {
		return fmt.Errorf("the collection is %s, with the action %q", describe(sent), sent.Action.Type)
	}
	if sent.Action.Type == rail.ActionOTP {
		mistyping := t
		mistyping.OTP += "0"
		wrong, err := mistyping.act(ctx, op, sent)
		if err != nil || wrong.State == rail.Rejected { // a provider may allow one try
			return err
		}
		if wrong.Action.Type != rail.ActionOTP {
			return fmt.Errorf("after a wrong password the collection is %s, and asks for no other", describe(wrong))
		}
	}
	result, err := t.settle(ctx, op, sent)
	return cmp.Or(err, expect("the collection", result, rail.Done))
}
