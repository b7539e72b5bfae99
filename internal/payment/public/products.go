package public

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Product is a hook or a flow that has rejected a payment, has charged it a fee, or has tried to start further payments.
type Product struct {
	// Name is the id of the process or the decision.
	Name string `json:"name"`
	// Hook and Side are those of the binding, and empty for a flow.
	Hook     string    `json:"hook,omitempty"`
	Side     string    `json:"side,omitempty"`
	Rejected bool      `json:"rejected,omitempty"`
	Fee      *Fee      `json:"fee,omitempty"`
	Started  []Started `json:"started,omitempty"`
}

// Started is one start of a product. Payment is empty if it was rejected, and Code is set if it has failed in any way.
type Started struct {
	Name     string        `json:"name"`
	Grant    string        `json:"grant,omitempty"`
	Payment  string        `json:"payment,omitempty"`
	Amount   string        `json:"amount,omitempty"`
	Currency string        `json:"currency,omitempty"`
	Code     contract.Code `json:"code,omitempty"`
}

// products lists those of the viewer's own side: the hooks in the order of their bindings, and then the flows.
func (v Viewer) products(p *payment.Payment) (all []Product) {
	for i, call := range p.Terms.Products {
		if !v.isWholeTenant(call.Tenant) && !v.owns(legOf(p, call.Role)) {
			continue
		}
		product := Product{Name: call.Process + call.Decision, Hook: call.Hook, Side: call.Role}
		// A customer does not learn which rule has stopped its payment.
		product.Rejected = p.Draft.RejectedBy == i+1 && v.isWholeTenant(call.Tenant)
		if l := p.Leg(call.FeeLeg()); l != nil && call.Hook == contract.HookFees {
			product.Fee = &Fee{ID: l.ID, Bearer: string(l.Bearer), Amount: payment.Wire(l.Amount)}
		}
		all = append(all, product)
	}
	for _, a := range p.Flow.Starts.Attempts {
		if a.Process != "" && v.seesAttempt(p, a) {
			all = withStart(all, a)
		}
	}
	all = slices.DeleteFunc(all, func(of Product) bool { return !of.Rejected && of.Fee == nil && of.Started == nil })
	if len(all) == 0 {
		return nil
	}
	return all
}

func withStart(all []Product, a payment.StartAttempt) []Product {
	by := Product{Name: a.Process}
	if a.IsByHook() {
		by.Hook, by.Side = contract.HookCommitted, a.Leg
	}
	i := slices.IndexFunc(all, func(of Product) bool { return of.Name == by.Name && of.Hook == by.Hook && of.Side == by.Side })
	if i < 0 {
		i, all = len(all), append(all, by)
	}
	started := Started{Name: a.Name, Grant: a.Grant, Payment: a.TransactionID, Code: a.Failure.Code}
	if a.Amount.Currency != "" {
		started.Amount, started.Currency = a.Amount.Decimal(), string(a.Amount.Currency)
	}
	all[i].Started = append(all[i].Started, started)
	return all
}

// Audience lists the tenants that get the event of a journal entry.
func Audience(p *payment.Payment, e payment.Entry) []string {
	if only := payment.HookTenantOf(e); only != "" {
		return []string{only}
	}
	return Tenants(p)
}
