package backoffice

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// A credit is compared with the newest payments of its amount, and then with those of its account.
const (
	returnWindow   = 30 * 24 * time.Hour
	maxLikePayouts = 500
)

// warnOfReturn returns a warning if a row that is credited may be the return of the account's own payout. It is no refusal, because a
// customer may deposit just what it has withdrawn.
func (a *bookingAPI) warnOfReturn(ctx context.Context, credit contract.ActionTarget, amount money.Amount) (string, error) {
	// A payout can be paid while its payer's debit is still open.
	mayBePaid := []string{string(contract.Committed), string(contract.Reserved), string(contract.InDoubt)}
	ofAmount := ops.TransferFilter{
		Tenant: credit.Tenant, States: mayBePaid, Currency: string(amount.Currency),
		Started: ops.Period{From: a.now().Add(-returnWindow).UnixMilli()},
	}
	ofAccount := ofAmount
	ofAmount.Amount, ofAccount.Reference = amount.Decimal(), credit.Account
	for _, filter := range []ops.TransferFilter{ofAmount, ofAccount} {
		found, err := a.store.Transfers(ctx, filter, ops.Page{Limit: maxLikePayouts})
		if err != nil {
			return "", err
		}
		for _, t := range found.Items {
			if t.Payment != nil && mayReturn(credit, amount, t.Payment) {
				const warning = "; the row may be the return of this account's payout %s, which a credit leaves as paid"
				return fmt.Sprintf(warning, t.TransactionID), nil
			}
		}
	}
	return "", nil
}

func mayReturn(credit contract.ActionTarget, amount money.Amount, p *payment.Payment) bool {
	o := payment.Returnable(p)
	if o == nil || o.Kind != payment.Payout {
		return false
	}
	if left := p.Leg(o.Leg).Amount.Minor - payment.Returned(p).Minor; amount.Minor > left { // A rail may return a part.
		return false
	}
	payer := p.Leg(payment.PayerLeg)
	return credit.Account == payer.Account || credit.Account == payer.Party.ID
}

// warnOfLateReport returns the risk of a credit on a rail that recognizes a row's money only by its references.
func (a *bookingAPI) warnOfLateReport(credit contract.ActionTarget) string {
	on := a.rails.Find(credit.Tenant, strings.TrimPrefix(credit.Booking.Place, ops.PlaceRailPrefix))
	if on != nil && on.HoldReportsLikeRows {
		return ""
	}
	return "; if the rail also reports this money under a reference that the row lacks, it is credited twice, " +
		"which holdReportsLikeRows prevents"
}
