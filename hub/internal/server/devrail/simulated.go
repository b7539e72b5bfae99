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

// The ends of the identifiers whose operations are not done at once.
const (
	notFound = "0001" // the lookup rejects the party
	rejected = "0002" // the operation is rejected
	pending  = "0003" // the operation is pending until its first query
	// The operation is pending for queueTime, and a payout can be cancelled meanwhile.
	queued = "990004"
)

const queueTime = time.Minute

// Rail is the simulated rail.
type Rail struct {
	cancelled sync.Map // by reference; a restart forgets them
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
func (*Rail) Send(_ context.Context, op rail.Operation) rail.Result {
	hash := sha256.Sum256([]byte(op.Reference))
	receipt := fmt.Sprintf("SIM%X", hash[:5])
	switch {
	case strings.HasSuffix(op.Party.ID, rejected):
		return rail.Result{State: rail.Rejected, Code: contract.CodeLimitExceeded, Reason: "the party's limit at the simulated rail is reached"}
	case isQueued(op):
		return rail.Result{State: rail.Pending, ProviderReference: receipt, ExpectedBy: op.SentAt.Add(queueTime)}
	case strings.HasSuffix(op.Party.ID, pending):
		return rail.Result{State: rail.Pending, ProviderReference: receipt}
	}
	return rail.Result{State: rail.Done, ProviderReference: receipt}
}

// Query implements rail.Rail. An operation without a receipt is sent again, with the same outcome.
func (r *Rail) Query(_ context.Context, op rail.Operation) rail.Result {
	_, cancelled := r.cancelled.Load(op.Reference)
	switch {
	case op.ProviderReference == "":
		return rail.Result{State: rail.None}
	case cancelled:
		return rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: "the simulated rail has cancelled the payout"}
	case isQueued(op):
		return rail.Result{State: rail.Pending, ProviderReference: op.ProviderReference}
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

func isQueued(op rail.Operation) bool {
	return strings.HasSuffix(op.Party.ID, queued) && time.Since(op.SentAt) < queueTime
}
