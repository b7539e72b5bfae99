//go:build integration || slow

package railtest_test

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// pushing is a bank that assigns its own ids, has no query, and collects after an action of the payer.
type pushing struct {
	bug    string
	action rail.Action
	hub    rail.PushHub
	// last is the latest operation, with the provider's reference.
	last rail.Operation
}

var bankCharge = money.Amount{Minor: 5, Currency: "USD"}

func (*pushing) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout, rail.Collect}, NoQuery: true, QuotesCharge: true, BankCodes: "BIC"}, nil
}

func (p *pushing) Listen(hub rail.Hub) http.Handler {
	p.hub = hub.(rail.PushHub)
	return http.NotFoundHandler()
}

func (*pushing) Query(context.Context, rail.Operation) rail.Result { return rail.Result{} }

func (p *pushing) QuoteCharge(_ context.Context, op rail.Operation) rail.Result {
	if p.bug == "quotes too much" {
		return rail.Result{State: rail.Done, Charge: op.Amount}
	}
	return rail.Result{State: rail.Done, Charge: bankCharge}
}

func (p *pushing) Send(ctx context.Context, op rail.Operation) rail.Result {
	op.ProviderReference = rand.Text()
	p.last = op
	accepted := rail.Result{State: rail.Pending, ProviderReference: op.ProviderReference}
	switch {
	case ctx.Err() != nil, op.Party.ID == "lost":
		return rail.Result{}
	case op.BankCode != "058" && p.bug != "ignores the bank", len(op.Description) > 100 && p.bug == "shortens nothing":
		return rail.Result{State: rail.Rejected}
	case op.Kind == rail.Collect:
		accepted.Action = p.action
	case p.finish(ctx, "") != nil:
		return rail.Result{}
	}
	return accepted
}

func (p *pushing) Authorize(ctx context.Context, _ rail.Operation, otp string) rail.Result {
	if otp != "1234" && p.bug != "hides a wrong password" {
		return rail.Result{State: rail.Pending, Action: p.action}
	}
	if p.finish(ctx, "") != nil {
		return rail.Result{}
	}
	return rail.Result{State: rail.Pending}
}

func (p *pushing) finish(ctx context.Context, _ string) error {
	op := p.last
	push := rail.Push{Result: rail.Result{State: rail.Done, ProviderReference: op.ProviderReference, Charge: bankCharge}, Amount: &op.Amount}
	if op.Party.ID == "returned" {
		push.Result.State, push.ReturnedInFull = rail.Returned, p.bug != "returns no amount"
	}
	if op.Party.ID == "pending" && p.bug == "pushes another id" {
		push.Result.ProviderReference = "event-1"
	}
	return p.hub.Push(ctx, push)
}

func TestTheKitChecksABankThatPushes(t *testing.T) {
	redirect, otp := rail.Action{Type: rail.ActionRedirect, URL: "https://bank.test/pay"}, rail.Action{Type: rail.ActionOTP}
	for _, c := range []struct {
		bug      string
		action   rail.Action
		failures []string
	}{
		{"", redirect, nil},
		{"", otp, nil},
		{"quotes too much", otp, []string{"the quoted charge is the one taken"}},
		{"ignores the bank", otp, []string{"the bank code decides the account"}},
		{"shortens nothing", otp, []string{"a full instruction is accepted"}},
		{"hides a wrong password", otp, []string{"the payer's action ends the operation"}},
		{"returns no amount", otp, []string{"a return is reported the same each time"}},
		{"pushes another id", otp, []string{"a pending operation ends", "a pushed result names its operation"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			bank := &pushing{bug: c.bug, action: c.action}
			subject := railtest.Subject{
				Rail: bank, Hub: &railtest.Hub{}, Amount: money.Amount{Minor: 100, Currency: "USD"}, BankCode: "058", OtherBankCode: "011",
				Paid: contract.Party{ID: "paid"}, Pending: contract.Party{ID: "pending"}, Lost: contract.Party{ID: "lost"},
				Returned: contract.Party{ID: "returned"}, Visit: bank.finish, OTP: "1234",
			}
			var failures []string
			for _, check := range railtest.Checks() {
				_, name, _ := strings.Cut(check.Name, ": ")
				if check.Run(t.Context(), subject).State == railtest.Failed && !slices.Contains(failures, name) {
					failures = append(failures, name)
				}
			}
			if !slices.Equal(failures, c.failures) {
				t.Errorf("a rail that %q fails %q, want %q", c.bug, failures, c.failures)
			}
		})
	}
}
