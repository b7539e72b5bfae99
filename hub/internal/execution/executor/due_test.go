package executor_test

import (
	"context"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// reissued is an account system at which the payer's number belongs to a stranger.
type reissued struct{ ams.System }

func (r reissued) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	party, _ := r.System.LookupParty(ctx, id).Value()
	party.Account = "stranger"
	return ams.Done(party)
}

func TestAScheduledPaymentKeepsThePayersAccount(t *testing.T) {
	scheduled := terms()
	scheduled.Rules, scheduled.ExecuteAt = payment.CurrentRules, epoch.Add(24*time.Hour).UnixMilli()
	h := startReady(t, contract.PaymentBetweenAccounts, scheduled)
	h.executor.Due = func(context.Context, *payment.Payment) (payment.Due, error) { return payment.Due{}, nil }
	h.run(time.Hour)

	h.wrapSystem(scheduled.Tenant, func(s ams.System) ams.System { return reissued{s} })
	h.run(24 * time.Hour)
	p := h.payment()
	if state, account := p.Status().State, p.Leg(payment.PayerLeg).Account; state != contract.Committed || account == "stranger" {
		t.Errorf("the payment is %s, from the account %q", state, account)
	}
}
