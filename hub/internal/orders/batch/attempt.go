package batch

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// outcome decides whether the payment of a row lets the row be paid again. The values are stored in [contract.BatchRetry.Risks], and are
// those of [FailedRow.Outcome].
type outcome string

const (
	// outcomeNone means that the engine has no such payment.
	outcomeNone outcome = ""
	// outcomeStanding is a payment that is paid, or under way.
	outcomeStanding outcome = "standing"
	// outcomeVoid frees the row for any retry.
	outcomeVoid outcome = "void"
	// outcomeReturned frees the row for a retry that names it. The payee's details were probably wrong.
	outcomeReturned outcome = "returned"
	// outcomeUnconfirmed and outcomeReturnedInPart free the row only with an approver, because the payee may get more than is owed.
	outcomeUnconfirmed    outcome = "unconfirmed"
	outcomeReturnedInPart outcome = "returnedInPart"
)

// risks are what an approver is told.
var risks = map[outcome]string{
	outcomeUnconfirmed: "its provider has not confirmed the rejection, and may still pay the earlier attempt",
	outcomeReturnedInPart: "its provider has returned only a part of the earlier attempt, or only one of two rails that have paid it has " +
		"returned it, and the whole amount is paid again",
}

// freesRow reports whether the payee has none of the payment's money, and will get none.
func (o outcome) freesRow() bool { return o == outcomeVoid || o == outcomeReturned }

// paysPayee reports whether the payee has some of the payment's money, or is about to get it.
func (o outcome) paysPayee() bool { return o == outcomeStanding || o == outcomeReturnedInPart }

func outcomeOf(p *payment.Payment) outcome {
	switch {
	case p == nil:
		return outcomeNone
	case payment.IsReplaceable(p):
		return outcomeVoid
	case p.Status().State == contract.Aborted:
		return outcomeUnconfirmed
	case payment.ReturnedInFull(p) && payment.HasUnconfirmedSuccess(p):
		return outcomeUnconfirmed
	case payment.ReturnedInFull(p):
		return outcomeReturned
	case payment.Returned(p).IsPositive():
		return outcomeReturnedInPart
	}
	return outcomeStanding
}

// seemedFailed reports whether a payment's caller may have had reason to correct its row. p may be nil.
func seemedFailed(p *payment.Payment) bool {
	return p != nil && (p.History.First == contract.Aborted || outcomeOf(p) == outcomeUnconfirmed)
}

// load returns a payment with any late success, and only with the returns that its payer still has; nil if there is none.
func load(ctx context.Context, engine Engine, key sdk.OnceKey) (*payment.Payment, error) {
	view, err := engine.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	p, err := journal.Load(ctx, engine, key.Tenant, key.Key, view)
	if err != nil || !payment.Returned(p).IsPositive() {
		return p, err
	}
	l, err := refund.New(engine, nil, nil, time.Now).Of(p, view).Lineage(ctx)
	if err != nil {
		return nil, err
	}
	return l.Standing(), nil
}

// EarlierAttempts returns the ids of the payments that a row of a retry repeats, and none for any other batch.
func EarlierAttempts(tenant string, order contract.BatchOrder, row int) (ids []string) {
	if order.Retry == nil {
		return nil
	}
	for _, attempt := range order.Retry.Of {
		ids = append(ids, PaymentKey(tenant, attempt, row).Key)
	}
	return ids
}

// obstacle returns the outcome of an earlier attempt that stands against paying a row again, or outcomeVoid if there is none. An
// approved risk counts only while it is the one that the approver saw. retry may be nil.
func obstacle(ctx context.Context, engine Engine, tenant string, retry *contract.BatchRetry, attempts []string) (outcome, error) {
	worst := outcomeVoid
	for _, id := range attempts {
		p, err := load(ctx, engine, sdk.OnceKey{Tenant: tenant, API: apiPayment, Key: id})
		if err != nil {
			return outcomeNone, err
		}
		switch now := outcomeOf(p); {
		case now.freesRow():
		case now != outcomeNone && approvedRisk(retry, id) == now:
		case now == outcomeUnconfirmed:
			worst = now
		default:
			return outcomeStanding, nil
		}
	}
	return worst, nil
}

func approvedRisk(retry *contract.BatchRetry, attempt string) outcome {
	if retry == nil {
		return outcomeNone
	}
	for _, risk := range retry.Risks {
		if risk.Attempt == attempt {
			return outcome(risk.Outcome)
		}
	}
	return outcomeNone
}
