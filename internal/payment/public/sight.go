package public

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Sight is what a viewer may know of one payment. Every API, event and export derives its view from it.
type Sight struct {
	// Visible is false if the viewer must not learn that the payment exists.
	Visible bool
	// Order covers the keys, references, metadata, batch, creator and next action, and the right to confirm or cancel.
	Order bool
	// Payer covers the references of the payer's side, and the reasons for which that side has failed.
	Payer bool

	screened bool // a hook of the payer has rejected the payment
}

// SightOf decides what a viewer may know of a payment.
func (v Viewer) SightOf(p *payment.Payment) Sight {
	pays, receives, fromRail := v.Pays(p), v.Receives(p), legOf(p, payment.PayerLeg).OnRail()
	ordering := pays
	if orderingSide(p) == payment.RolePayee {
		ordering = receives
	}
	hasLeg := pays || receives || slices.ContainsFunc(p.Legs, v.owns) || slices.ContainsFunc(p.Dropped, v.owns)
	s := Sight{Order: ordering && v.created(p), Payer: pays || fromRail, screened: rejectedByPayersHook(p)}
	// A payment stays hidden until its screening has passed. Otherwise the payee would get its first event, and never its last.
	confidential := s.screened || awaitsPayersScreening(p)
	s.Visible = hasLeg && (!confidential || s.Payer || ordering)
	return s
}

func orderingSide(p *payment.Payment) payment.Role {
	if p.Terms.Kind == payment.KindRequest || legOf(p, payment.PayerLeg).OnRail() {
		return payment.RolePayee
	}
	return payment.RolePayer
}

// created reports whether a payment on the viewer's side is its own order. A key with limited accounts shares them with the tenant's
// other callers. What a rail has reported is nobody's order, and its reference is for the account's holder.
func (v Viewer) created(p *payment.Payment) bool {
	creator := p.Terms.CreatedBy
	return len(v.Accounts) == 0 || creator != "" && creator == v.Caller || strings.HasPrefix(creator, payment.CreatedByRail(""))
}

func rejectedByPayersHook(p *payment.Payment) bool {
	f := p.Failure
	return f != nil && f.ByHook && f.Code != contract.CodePayeeRejected && f.Code != contract.CodeHookFailed
}

func awaitsPayersScreening(p *payment.Payment) bool {
	isPayers := func(c contract.HookCall) bool { return c.Role == contract.RolePayer }
	return p.AwaitsHooks() && slices.ContainsFunc(p.Terms.Screenings, isPayers) && !p.Status().State.Final()
}

// rejectingParty names the party to which each step of a status belongs.
var rejectingParty = map[string]string{
	contract.VarPayerLookup: "from", contract.VarHold: "from",
	contract.VarPayeeLookup: "to", contract.VarQuote: "to", contract.VarCredit: "to",
}

// SharedCodes tell nothing about the payer's account or screening, so both sides see them.
var SharedCodes = []contract.Code{
	contract.CodePartyNotFound, contract.CodeAccountNotFound, contract.CodeCurrencyMismatch, contract.CodeTimeout,
	contract.CodePayerRejected, contract.CodePayeeRejected, contract.CodeHookFailed, payment.CodeCancelled,
}

// Failure returns why a payment with a status is ABORTED or IN_DOUBT, as far as the viewer may know. It is nil in any other state.
func (sight Sight) Failure(s contract.Status) *Failure {
	party := rejectingParty[s.Step]
	switch {
	case s.State == contract.InDoubt && (sight.Payer || party == "to"):
		return &Failure{Code: contract.Code(contract.InDoubt), Message: s.Reason}
	case s.State == contract.InDoubt:
		return &Failure{Code: contract.Code(contract.InDoubt), Message: "the payer's institution has not established the outcome yet"}
	case s.State != contract.Aborted:
		return nil
	}
	whole := &Failure{Code: cmp.Or(s.Code, contract.CodeOther), Message: s.Reason, Party: party}
	byPayer := &Failure{Code: contract.CodePayerRejected, Message: "the payer's institution rejected the payment", Party: "from"}
	switch {
	case s.Code == payment.CodeCancelled && !sight.Order: // the reason may name an operator of the other side
		return &Failure{Code: s.Code, Message: "the side that ordered the payment has cancelled it", Party: party}
	case sight.Payer:
		return whole
	case sight.screened, s.Code == contract.CodeInsufficientFunds, s.Code == contract.CodeLimitExceeded:
		return byPayer
	case party == "to", slices.Contains(SharedCodes, s.Code):
		return whole
	case party == "from":
		return byPayer
	}
	return &Failure{Code: contract.CodeOther, Message: "the payment was not completed"}
}

// EventFor removes from a payment's event what a tenant may not know.
func EventFor(p *payment.Payment, tenant string, e payment.Event) payment.Event {
	sight := Viewer{Tenant: tenant}.SightOf(p)
	if !sight.Order {
		e.CorrelationID, e.CreatedBy, e.Reference, e.BatchID = SharedKey(p.Terms, e.CorrelationID), "", "", ""
	}
	if sight.Payer {
		return e
	}
	if f := sight.Failure(p.Status()); f != nil {
		e.Reason = f.Message
		if e.Code != "" {
			e.Code = f.Code
		}
	}
	HideOtherLegs(e.Legs, func(owner string) bool { return owner == tenant })
	return e
}

// SharedKey returns a payment's idempotency key if both sides know it, as they know the id of a refund or a request. Otherwise it is empty.
func SharedKey(t payment.Terms, key string) string {
	if key != ID(t) {
		return ""
	}
	return key
}

// HideOtherLegs removes the accounts and references from the legs of other tenants.
func HideOtherLegs(legs []payment.Line, isOwn func(tenant string) bool) {
	for i := range legs {
		if l := &legs[i]; !isOwn(l.Tenant) {
			l.Account, l.Reference, l.ProviderReference = "", "", ""
		}
	}
}
