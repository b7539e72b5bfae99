// Package journal opens the journals of payments, and reads them from the engine. It is the one way in: [Read], [Load] and [Follower]
// give a payment.Payment for the instance of any flow.
package journal

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/internal/payment"
)

// Open returns the journal that a payment with legs starts with.
func Open(terms payment.Terms) *sdk.Journal {
	terms.Fence = terms.Rules
	return &sdk.Journal{Name: payment.EntryTerms, Variables: terms, Rules: rules}
}

var rules = func() *enginepb.JournalRules {
	r := payment.Rules()
	return &enginepb.JournalRules{
		JobVariables: r.JobVariables, Watched: r.Watched, Protected: r.Protected, Constant: r.Constant,
		Steps: &enginepb.StepRules{
			JobTypePrefix: r.Steps.JobTypePrefix, SettlementProcessId: r.Steps.Settlement, ForbiddenJobTypes: r.Steps.Forbidden,
		},
	}
}()
