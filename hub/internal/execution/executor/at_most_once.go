package executor

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// notFoundOnce stands for "not found" at an account system that would execute a copy. A request that has timed out can still be
// posted, and no deadline binds a core, so only an operator can say that it is lost.
var notFoundOnce = rail.Result{
	Reason: "the account system has no trace of it, and would post a copy too. Decide resend once it cannot post the first request any more",
}

func (g gated) atMostOnce() bool { return g.delivery.abilitiesAt(g.at).AtMostOnce }

// pursueOnce queries an operation that only an operator may have sent again.
func pursueOnce(ctx context.Context, at gated, o *payment.Operation, answer rail.Result) *payment.Result {
	d := at.delivery
	if answer.State != rail.None {
		return d.judge(o, answer, at.traits(ctx))
	}
	if o.Decision != nil {
		return new(payment.DecisionResult(o))
	}
	if o.Resendable || !d.expired(o.SentAt) {
		return nil
	}
	doubt := result(o, payment.FoundOverdue, notFoundOnce)
	doubt.Resendable = true
	return doubt
}
