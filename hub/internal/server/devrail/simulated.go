// Package devrail is the rail of payhub dev. It moves no money and keeps no state: the end of a party's identifier selects the outcome.
package devrail

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// The ends of the identifiers whose operations are not done at once.
const (
	notFound = "0001" // the lookup rejects the party
	rejected = "0002" // the operation is rejected
	pending  = "0003" // the operation is pending until its first query
)

// Rail is the simulated rail.
type Rail struct{}

// Capabilities implements rail.Rail.
func (Rail) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout, rail.Collect}, Idempotent: true, Issuer: "simulated"}, nil
}

// FindParty implements rail.PartyFinder.
func (Rail) FindParty(_ context.Context, party contract.Party) (string, rail.Result) {
	if strings.HasSuffix(party.ID, notFound) {
		return "", rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: "the simulated rail has no such party"}
	}
	return "Sam Simulated", rail.Result{State: rail.Done}
}

// Send implements rail.Rail.
func (Rail) Send(_ context.Context, op rail.Operation) rail.Result {
	hash := sha256.Sum256([]byte(op.Reference))
	receipt := fmt.Sprintf("SIM%X", hash[:5])
	switch {
	case strings.HasSuffix(op.Party.ID, rejected):
		return rail.Result{State: rail.Rejected, Code: contract.CodeLimitExceeded, Reason: "the party's limit at the simulated rail is reached"}
	case strings.HasSuffix(op.Party.ID, pending):
		return rail.Result{State: rail.Pending, ProviderReference: receipt}
	}
	return rail.Result{State: rail.Done, ProviderReference: receipt}
}

// Query implements rail.Rail. An operation without a receipt is sent again, with the same outcome.
func (Rail) Query(_ context.Context, op rail.Operation) rail.Result {
	if op.ProviderReference == "" {
		return rail.Result{State: rail.None}
	}
	return rail.Result{State: rail.Done, ProviderReference: op.ProviderReference}
}
