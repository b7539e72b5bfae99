package devrail

import (
	"context"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// password is the one-time password of every payer.
const password = "123456"

// Authorize implements rail.Authorizer. After a wrong password, the payer may try again.
func (r *Rail) Authorize(ctx context.Context, op rail.Operation, otp string) rail.Result {
	if otp == password && time.Since(op.SentAt) < promptTime {
		r.authorized.Store(op.Reference, true)
	}
	return r.Query(ctx, op)
}

func collectsFrom(op rail.Operation, ending string) bool {
	return op.Kind == rail.Collect && !op.Incoming && strings.HasSuffix(op.Party.ID, ending)
}

func (r *Rail) awaitsPayer(op rail.Operation) bool {
	_, isAuthorized := r.authorized.Load(op.Reference)
	return collectsFrom(op, unanswered) || collectsFrom(op, needsOTP) && !isAuthorized
}

// prompt returns the state of a collection whose payer has not responded.
func prompt(op rail.Operation) rail.Result {
	if time.Since(op.SentAt) >= promptTime {
		return rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: "the payer has not responded to the prompt"}
	}
	result := rail.Result{State: rail.Pending, ProviderReference: receiptOf(op)}
	if collectsFrom(op, needsOTP) {
		result.Action = rail.Action{Type: rail.ActionOTP, Message: "Enter the code " + password}
	}
	return result
}
