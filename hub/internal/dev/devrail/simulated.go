// Package devrail is the rail of payhub dev. It moves no money, and the end of a party's identifier selects the outcome.
package devrail

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// The ends of the identifiers whose operations are not done at once. Users read their table in the OpenAPI file of /v1, and a test pays
// each of its rows. A new ending has six digits, so that it is unlikely to change the outcome of a number that is in use.
const (
	notFound = "0001" // the lookup rejects the party
	rejected = "0002" // the operation is rejected
	pending  = "0003" // the operation is pending until its first query
	// The operation is pending for queueTime, and a payout can be cancelled meanwhile.
	queued   = "990004"
	silent   = "990005" // no request gets a response, so the payment is in doubt until an operator acts
	late     = "990006" // the operation is done, but no request gets a response for lateTime
	returned = "990007" // the operation is pending until its first query, which reports it as done and returned

	// These concern only collections.
	declined   = "990008" // the payer declines the prompt by the first query
	unanswered = "990009" // the prompt expires after promptTime
	empty      = "990010" // the wallet lacks the money
	needsOTP   = "990011" // the payer must give its password within promptTime
)

const (
	queueTime = time.Minute
	// lateTime exceeds the default deadline of an operation, so that its payment is in doubt first.
	lateTime   = time.Minute
	promptTime = time.Minute
)

var noResponse = rail.Result{State: rail.Unknown, Scope: rail.ScopeOperation, Reason: "the simulated rail does not respond"}

// Rail is the simulated rail.
type Rail struct {
	// These are by reference. A restart forgets them.
	cancelled, authorized sync.Map
}

// Capabilities implements rail.Rail.
func (*Rail) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout, rail.Collect}, Idempotent: true, Cancels: true, Issuer: "simulated"}, nil
}

// FindParty implements rail.PartyFinder.
func (*Rail) FindParty(_ context.Context, party contract.Party) (string, rail.Result) {
	if strings.HasSuffix(party.ID, notFound) {
		return "", rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: "the simulated rail has no such party"}
	}
	return "Sam Simulated", rail.Result{State: rail.Done}
}

// Send implements rail.Rail.
func (r *Rail) Send(_ context.Context, op rail.Operation) rail.Result {
	receipt := receiptOf(op)
	switch {
	case collectsFrom(op, empty):
		return rail.Result{State: rail.Rejected, Code: contract.CodeInsufficientFunds, Reason: "the wallet at the simulated rail is empty"}
	case collectsFrom(op, declined):
		return rail.Result{State: rail.Pending, ProviderReference: receipt}
	case r.awaitsPayer(op):
		return prompt(op)
	case isSilent(op):
		return noResponse
	case strings.HasSuffix(op.Party.ID, rejected):
		return rail.Result{State: rail.Rejected, Code: contract.CodeLimitExceeded, Reason: "the party's limit at the simulated rail is reached"}
	case isQueued(op):
		return rail.Result{State: rail.Pending, ProviderReference: receipt, ExpectedBy: op.SentAt.Add(queueTime)}
	case strings.HasSuffix(op.Party.ID, pending), strings.HasSuffix(op.Party.ID, returned):
		return rail.Result{State: rail.Pending, ProviderReference: receipt}
	}
	return rail.Result{State: rail.Done, ProviderReference: receipt}
}

// Query implements rail.Rail. An operation without a receipt is sent again, with the same outcome.
func (r *Rail) Query(_ context.Context, op rail.Operation) rail.Result {
	_, cancelled := r.cancelled.Load(op.Reference)
	switch {
	case isSilent(op):
		return noResponse
	case op.ProviderReference == "" && strings.HasSuffix(op.Party.ID, late):
		return rail.Result{State: rail.Done, ProviderReference: receiptOf(op)}
	case op.ProviderReference == "":
		return rail.Result{State: rail.None}
	case collectsFrom(op, declined):
		return rail.Result{State: rail.Rejected, Code: contract.CodePayerRejected, Reason: "the payer has declined the prompt"}
	case r.awaitsPayer(op):
		return prompt(op)
	case cancelled:
		return rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: "the simulated rail has cancelled the payout"}
	case isQueued(op):
		return rail.Result{State: rail.Pending, ProviderReference: op.ProviderReference}
	case strings.HasSuffix(op.Party.ID, returned) && !op.Incoming:
		whole := &rail.Return{ID: op.ProviderReference + "R", Amount: op.Amount, Reason: "the simulated rail has returned the money"}
		return rail.Result{State: rail.Returned, ProviderReference: op.ProviderReference, Return: whole}
	}
	return rail.Result{State: rail.Done, ProviderReference: op.ProviderReference}
}

// Cancel implements rail.Canceller.
func (r *Rail) Cancel(_ context.Context, op rail.Operation) error {
	if isQueued(op) {
		r.cancelled.Store(op.Reference, true)
	}
	return nil
}

func receiptOf(op rail.Operation) string {
	hash := sha256.Sum256([]byte(op.Reference))
	return fmt.Sprintf("SIM%X", hash[:5])
}

func isSilent(op rail.Operation) bool {
	if op.Incoming {
		return false
	}
	isLate := strings.HasSuffix(op.Party.ID, late) && time.Since(op.SentAt) < lateTime
	return isLate || strings.HasSuffix(op.Party.ID, silent)
}

func isQueued(op rail.Operation) bool {
	return strings.HasSuffix(op.Party.ID, queued) && time.Since(op.SentAt) < queueTime
}
