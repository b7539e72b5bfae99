package places

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// The errors of [Set.SubmitOTP]. Callers read them.
var (
	ErrNoOTPWanted = errors.New("the payment does not wait for a one-time password now")
	ErrTooManyOTPs = errors.New("the payment has had too many one-time passwords")
	ErrOTPUnknown  = errors.New("it is not known whether the provider got the one-time password; read the status before you repeat it")
)

// SubmitOTP gives a payer's one-time password to the rail, and records the result. The call is made here and not by the executor,
// so that the password is never in the log. owner is the key of the payment's journal.
func (s Set) SubmitOTP(ctx context.Context, owner int64, p *payment.Payment, otp string) error {
	o := payment.AwaitingPayer(p)
	if o == nil || o.Action.Type != string(rail.ActionOTP) {
		return ErrNoOTPWanted
	}
	if p.Signals >= maxSignalsWhilePolled {
		return ErrTooManyOTPs
	}
	at := p.PlaceOf(o)
	on := s.Find(at.Tenant, at.Rail)
	if on == nil {
		return ErrOTPUnknown
	}
	authorizer, authorizes := on.Rail.(rail.Authorizer)
	if !authorizes {
		on.Log.Error("a rail asks for a one-time password, and is no rail.Authorizer")
		return ErrOTPUnknown
	}
	op := executor.RailOperation(owner, p, o)
	result := on.observe(ctx, op, authorizer.Authorize(ctx, op, otp))
	signal := payment.Signal{Reference: o.Reference, Notice: executor.Notice(o, result)}
	if signal.Notice != nil {
		signal.Action = new(executor.ActionOf(result.Action))
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callbackTimeout) // no query may give this result again
	defer cancel()
	_, _, err := on.Engine.AppendJournal(ctx, sdk.Append{Instance: owner, Name: payment.SignalCallback, Variables: signal, Signal: true})
	if err == nil && signal.Notice == nil {
		return ErrOTPUnknown
	}
	return err
}
