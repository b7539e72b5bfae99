package starts

import (
	"context"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
)

// Counter counts payments against the limits of their grants. The executor calls it where it applies the payer's limits, so a payment
// that fails is freed, and one that a recovery brings back counts again.
type Counter struct {
	Engine register.Engine
	Heads  *velocity.Heads
}

// Claim counts a payment once, or returns why it does not fit. It does nothing for a payment without a grant.
func (c Counter) Claim(ctx context.Context, p *payment.Payment) (*payment.Rejection, error) {
	return c.apply(ctx, p, velocity.Limits.Claim)
}

// Forget gives a grant's limit back what a COMMITTED payment has used of it. It is idempotent.
func (c Counter) Forget(ctx context.Context, p *payment.Payment) error {
	forget := func(l velocity.Limits, ctx context.Context, p *payment.Payment, counted payment.Spender) (*payment.Rejection, error) {
		return nil, l.Forget(ctx, p, counted.Account)
	}
	_, err := c.apply(ctx, p, forget)
	return err
}

// DropAborted frees what an ABORTED payment has used of a limit that never expires. It is idempotent.
func (c Counter) DropAborted(ctx context.Context, p *payment.Payment) error {
	if !p.Terms.CountsForEver() {
		return nil
	}
	drop := func(l velocity.Limits, ctx context.Context, p *payment.Payment, counted payment.Spender) (*payment.Rejection, error) {
		return nil, l.DropAborted(ctx, p, counted.Account)
	}
	_, err := c.apply(ctx, p, drop)
	return err
}

type limitCheck func(velocity.Limits, context.Context, *payment.Payment, payment.Spender) (*payment.Rejection, error)

func (c Counter) apply(ctx context.Context, p *payment.Payment, check limitCheck) (*payment.Rejection, error) {
	t := p.Terms
	if t.Start == nil || t.Start.Grant.Process == "" {
		return nil, nil
	}
	granted := t.Start.Grant
	zone, err := time.LoadLocation(granted.TimeZone)
	if err != nil {
		return nil, err
	}
	limit := velocity.Limit{
		Period: velocity.Period(granted.Period), Currency: granted.Amount.Currency, Count: granted.Count, Minor: granted.Amount.Minor,
	}
	// All versions of a process share its count. No account has a zero byte in its id.
	counted, subject := []string{granted.Process, t.Payer.ID}, "that the process "+granted.Process+" is granted"
	if t.IsGranted() {
		counted, subject = []string{t.Granted().Grant, t.Payer.ID, t.Payee.ID}, "of the grant "+t.Granted().Grant
	}
	period := "for the " + granted.Period
	if t.CountsForEver() { // Another fixed account, or another attribute, does not start the count again.
		counted, period = []string{t.Granted().Grant, t.Granted().PartyAccount}, "for this account"
	}
	agreed := t.Agreed()
	if agreed.ID != "" { // All agreements of a holder share the count.
		counted, subject = []string{"agreement", granted.Process, agreed.Grant, agreed.Holder}, "of the grant "+agreed.Grant
	}
	limits := velocity.Limits{Engine: c.Engine, Zone: zone, List: []velocity.Limit{limit}, Heads: c.Heads}
	rejection, err := check(limits, ctx, p, payment.Spender{Account: strings.Join(counted, "\x00")})
	if rejection != nil {
		rejection.Reason = "the payment would exceed the limit " + subject + " " + period
	}
	if rejection != nil && (t.IsGranted() || agreed.ID != "") { // It is no fault of the account that pays.
		rejection.Step = payment.StepFlow
	}
	return rejection, err
}

// NewCounter returns a counter that has read nothing yet.
func NewCounter(engine *sdk.Client) Counter { return Counter{Engine: engine, Heads: &velocity.Heads{}} }
