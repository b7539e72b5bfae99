package ops

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// narrow removes from a row what the context's tenants may not know of it. Payment stays whole, and is never sent.
func (t *Transfer) narrow(ctx context.Context) {
	if t.isWhole(ctx) {
		return
	}
	p, status := t.forSight()
	sight, d := t.viewer(ctx).SightOf(p), &t.Details
	if !sight.Visible {
		d.Payer.Name, d.Payee.Name = "", ""
	}
	defer narrowSummary(d, sight, status)
	if !sight.Order {
		d.RequestID, d.TraceID = "", ""
		t.CorrelationID = public.SharedKey(p.Terms, t.CorrelationID)
		t.ClientRef, d.BatchID, d.BatchRow, d.Institution, d.CreatedBy = "", "", 0, "", ""
	}
	if !inScope(ctx, p.Terms.Owner()) {
		d.StartedBy = ""
	}
	isHidden := func(id string) bool {
		isOwn := func(g payment.Granted) bool { return g.TransactionID == id && inScope(ctx, g.TenantIn(p)) }
		return !slices.ContainsFunc(p.Flow.Granted, isOwn)
	}
	d.Granted = slices.DeleteFunc(d.Granted, isHidden)
	if sight.Payer {
		return
	}
	if f := sight.Failure(status); f != nil {
		t.Reason = f.Message
		if d.Code != "" {
			d.Code = string(f.Code)
		}
	}
	d.Payer.Account = ""
	d.Movements = slices.DeleteFunc(d.Movements, func(m Movement) bool { return !inScope(ctx, m.Tenant) })
	narrowLegs(ctx, d.Legs)
}

// narrowSummary follows the narrowed details, so that a summary never shows more than they do.
func narrowSummary(d *TransferDetails, sight public.Sight, status contract.Status) {
	s := d.Summary
	if s == nil {
		return
	}
	if !sight.Visible {
		s.PayerName, s.PayeeName, s.Receipt = "", "", ""
	}
	if sight.Payer {
		return
	}
	s.Receipt, s.DuplicateOf, s.ReasonCode = receiptOf(d.Legs), "", d.Code
	s.PayeeHolder, s.Failure = "", Failure{}
	if f := sight.Failure(status); f != nil && status.State == contract.Aborted {
		s.Failure.Side = sides[f.Party]
	}
	if status.State == contract.InDoubt {
		s.ReasonCode = doubtUnknown
	}
}

// isWhole reports whether the context's tenants are on both sides of a payment.
func (t *Transfer) isWhole(ctx context.Context) bool {
	return inScope(ctx, t.Tenant) && inScope(ctx, t.PayeeTenant)
}

// EffectsOf returns what flows and hooks have done with a payment, as far as the context's tenants may know.
func EffectsOf(ctx context.Context, t *Transfer) public.Effects {
	switch {
	case t.Payment == nil:
		return public.Effects{}
	case t.isWhole(ctx):
		return public.Of(t.Payment, public.Auditor()).Effects
	}
	return public.Of(t.Payment, t.viewer(ctx)).Effects
}

// viewer is the side of a payment that a context is on, unless it is on both.
func (t *Transfer) viewer(ctx context.Context) public.Viewer {
	if t.Tenant == "" || !inScope(ctx, t.Tenant) {
		return public.Viewer{Tenant: t.PayeeTenant}
	}
	return public.Viewer{Tenant: t.Tenant}
}

// isVisible reports whether the context's tenants may know the names in a payment.
func (t *Transfer) isVisible(ctx context.Context) bool {
	if t.isWhole(ctx) {
		return true
	}
	p, _ := t.forSight()
	return t.viewer(ctx).Sees(p)
}

// mayBeFoundBy reports whether a narrowed row shows a text that matches. Otherwise a hit would confirm a guess at what is hidden.
func (t *Transfer) mayBeFoundBy(ctx context.Context, matches func(string) bool) bool {
	if t.isWhole(ctx) {
		return true
	}
	d := &t.Details
	shown := append(t.receipts(), t.TransactionID, t.ClientRef, t.CorrelationID, plainAmount(t.Amount),
		d.Payer.ID, d.Payee.ID, d.Payer.Account, d.Payee.Account, d.QuoteID, d.Original, d.BatchID, d.RequestID, d.TraceID)
	for _, l := range d.Legs {
		shown = append(shown, l.Account)
	}
	return slices.ContainsFunc(shown, matches)
}

// receipts returns the references that a row shows of its rail and its account systems.
func (t *Transfer) receipts() []string {
	d := &t.Details
	all := []string{d.Summary.Receipt}
	for _, m := range d.Movements {
		all = append(all, m.Reference)
	}
	for _, r := range d.Returns {
		all = append(all, r.ID)
	}
	return all
}

// LegsOf returns the legs of a payment that is paid from a tenant, as the context's tenants may see them.
func LegsOf(ctx context.Context, payer string, p *payment.Payment) []payment.Line {
	legs := p.Statement()
	if !inScope(ctx, payer) {
		narrowLegs(ctx, legs)
	}
	return legs
}

// inScope reports whether a context covers a tenant. The empty tenant is a side outside the hub.
func inScope(ctx context.Context, tenant string) bool {
	tenants, limited := tenantsOf(ctx)
	return !limited || tenant == "" || slices.Contains(tenants, tenant)
}

func narrowLegs(ctx context.Context, legs []payment.Line) {
	public.HideOtherLegs(legs, func(tenant string) bool { return inScope(ctx, tenant) })
}

// forSight returns the payment of a row. That of a request has only what [public.Viewer.SightOf] reads.
func (t *Transfer) forSight() (*payment.Payment, contract.Status) {
	if t.Payment != nil {
		return t.Payment, t.Payment.Status()
	}
	p := &payment.Payment{Terms: payment.Terms{TransactionID: t.TransactionID, Tenant: t.Tenant, PayeeTenant: t.PayeeTenant}}
	status := t.storedStatus()
	if t.Tenant == "" {
		p.Terms.PayerRail = "scheme"
	}
	if t.Details.Original == "" {
		p.Terms.Kind = payment.KindRequest
	}
	if t.State == string(contract.RequestRejected) {
		status.State = contract.Aborted
	}
	return p, status
}

// storedStatus is the status by the row's columns. Its step is the first operation that is not done.
func (t *Transfer) storedStatus() contract.Status {
	status := contract.Status{State: contract.State(t.State), Code: contract.Code(t.Details.Code), Reason: t.Reason}
	if i := slices.IndexFunc(t.Details.Movements, func(m Movement) bool { return m.Outcome != contract.Done }); i >= 0 {
		status.Step = string(t.Details.Movements[i].Operation)
	}
	return status
}

// sharesFailure keeps a search by error from finding the failures that [Transfer.narrow] replaces.
func (c *condition) sharesFailure(ctx context.Context) {
	if _, limited := tenantsOf(ctx); !limited {
		return
	}
	var shared condition
	var codes []string
	for _, code := range public.SharedCodes {
		codes = append(codes, string(code))
	}
	shared.among("code", codes)
	const byPayee = `code NOT IN ('` + string(contract.CodeInsufficientFunds) + `', '` + string(contract.CodeLimitExceeded) + `')
		AND ` + isFailedAtPayee
	c.where("(tenant = '' OR "+ofTenant+" OR state = 'COMMITTED' OR "+byPayee+" OR "+shared.text[0]+")", shared.args...)
}
