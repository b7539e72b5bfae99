package api

import (
	"context"
	"net/http"

	"github.com/payhub/payhub/hub/internal/payments/archive"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/internal/payment"
)

// expiredIncoming returns the payment of a report if it has left the engine. Unlike a caller's key, a rail's reference never names new
// money. If the store is down, the account system replays the credit by its reference.
func expiredIncoming(ctx context.Context, store *archive.Archive, report payment.Terms) *payment.Payment {
	ctx, cancel := context.WithTimeout(ctx, archive.OptionalTimeout)
	defer cancel()
	old, err := store.Payment(ctx, report.TransactionID, func(p *payment.Payment) bool { return p.Terms.Received == report.Received })
	if err != nil || !store.Expired(old) {
		return nil
	}
	return old.Payment
}

// repeatOf responds to a report that has the issuer and the reference of an earlier one.
func (a *API) repeatOf(first, report payment.Terms) reply {
	id := report.TransactionID
	if first.Amount != report.Amount {
		return anotherAmount(id)
	}
	if railsDisagree(a.rails, first, report) {
		a.log.Error("two rails with one issuer reported one reference with different parties; only the first report was credited",
			"transactionId", id, "providerReference", report.Received, "firstRail", first.PayerRail, "rail", report.PayerRail)
		why := "the rail " + first.PayerRail + " has the same issuer, and reported this reference with other parties; " +
			"each provider needs an issuer of its own"
		answer := refuse(problem(http.StatusConflict, codeExists, why).at("providerReference"))
		answer.transactionID = id
		return answer
	}
	answer := ok(Created{id})
	answer.transactionID, answer.header = id, http.Header{headerReplayed: {"true"}}
	return answer
}

// railsDisagree reports whether two rails name different parties. That happens if an adapter was copied for another provider with its
// issuer, and the second report is then new money. A first rail that no longer exists is this rail under its former id.
func railsDisagree(all places.Set, first, report payment.Terms) bool {
	if first.PayerRail == report.PayerRail || all.Find(first.PayeeTenant, first.PayerRail) == nil {
		return false
	}
	return first.Payer != report.Payer || first.Payee != report.Payee
}

func anotherAmount(transactionID string) reply {
	answer := refuse(problem(http.StatusConflict, codeExists, "providerReference was reported before with another amount").at("amount"))
	answer.transactionID = transactionID
	return answer
}
