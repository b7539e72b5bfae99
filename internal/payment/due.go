package payment

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Due is what the tenants' settings say about a scheduled payment on its date. It replaces those parts of the [Terms].
type Due struct {
	Checks
	// Calls are the hooks that the flow must run. Their result must have the Digest, because a worker could have preset other ones.
	Calls      []contract.HookCall `json:"calls,omitempty"`
	Digest     string              `json:"digest,omitempty"`
	FeeAccount string              `json:"feeAccount,omitempty"`
	Rounding   money.Rounding      `json:"rounding,omitempty"`
	MaxFees    money.Amount        `json:"maxFees,omitzero"`
	// Route is empty unless the terms have [Controls.Reroute].
	Route    []string `json:"route,omitempty"`
	RoutedBy string   `json:"routedBy,omitempty"`
	// Rejection is set if the settings no longer allow the payment.
	Rejection Rejection `json:"rejection,omitzero"`
}

// AwaitsDue reports whether a scheduled payment has yet to take the settings of its date. That precedes its first lookup.
func AwaitsDue(p *Payment) bool { return p.Terms.ExecuteAt != 0 && p.Due == nil && !p.started() }

// Payer is what the account system has said about the payer when a scheduled payment was accepted.
type Payer struct {
	Account string `json:"account,omitempty"`
	Name    string `json:"name,omitempty"`
	// Identities are as in [Lookups].
	Identities map[string]string `json:"identities,omitempty"`
	// Rejection is set if the party has no account.
	Rejection Rejection `json:"rejection,omitzero"`
}

// AwaitsPayer reports whether a scheduled payment has yet to find its payer's account. It does not wait for its date to do so, because
// an alias such as a phone number may belong to another customer by then.
func AwaitsPayer(p *Payment) bool {
	if !p.Terms.Ruleset().PinsPayer || !AwaitsDue(p) {
		return false
	}
	payer := p.Leg(PayerLeg)
	return !payer.OnRail() && payer.Account == ""
}

// PinnedPayer is the account that the payer of a row had when its file was accepted.
type PinnedPayer struct {
	Account string `json:"account,omitempty"`
	Name    string `json:"name,omitempty"`
	// Unknown is true if the party had no account. One that it has got since may be a stranger's.
	Unknown bool `json:"unknown,omitempty"`
}

// pinPayer applies [Controls.PinnedPayer] to the first legs.
func pinPayer(p *Payment) {
	pinned := p.Terms.PinnedPayer
	switch {
	case !p.Terms.Ruleset().PinsPayer:
	case pinned.Unknown:
		const reason = "the payer had no account when the batch was accepted"
		p.Failure = &Rejection{Code: contract.CodePartyNotFound, Reason: reason, Step: contract.VarPayerLookup}
	case pinned.Account != "":
		payer := p.Leg(PayerLeg)
		payer.Account, payer.Name = pinned.Account, pinned.Name
	}
}

// applyPayer applies the first report of the payer.
func applyPayer(p *Payment, found *Payer) {
	if found == nil || !AwaitsPayer(p) {
		return
	}
	if found.Rejection.Code != "" {
		p.Failure = cmp.Or(p.Failure, new(found.Rejection))
		return
	}
	payer := p.Leg(PayerLeg)
	payer.Account, payer.Name = found.Account, found.Name
	p.Lookups.noteIdentities(found.Identities)
}

// applyDue applies the first report of the settings.
func applyDue(p *Payment, due *Due) {
	if due == nil || !AwaitsDue(p) {
		return
	}
	adoptDue(p, due)
	p.Draft.Screened, p.Leg(PayeeLeg).Screened = false, "" // a flow that has called its hooks before now has run none
	if len(due.Route) > 0 {
		p.Leg(PayeeLeg).Rail = due.Route[0]
	}
	if due.Rejection.Code != "" {
		p.Failure = cmp.Or(p.Failure, new(due.Rejection))
	}
}

// adoptDue changes the terms. due may be nil.
func adoptDue(p *Payment, due *Due) {
	if due == nil {
		return
	}
	p.Due = due
	t := &p.Terms
	t.Checks, t.FeeAccount, t.Rounding, t.MaxFees = due.Checks, due.FeeAccount, due.Rounding, due.MaxFees
	if len(due.Route) > 0 {
		t.PayeeRail, t.Route, t.RoutedBy = due.Route[0], slices.Clone(due.Route), due.RoutedBy
	}
}

// DueHooks returns the hooks that a scheduled payment has taken. Its flow gets them from the task prepare, and not at its start.
func DueHooks(p *Payment) []contract.HookCall {
	if p.Due == nil {
		return nil
	}
	return p.Due.Calls
}
