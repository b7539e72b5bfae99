package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/public"
)

// openStep opens an agreement.
type openStep struct {
	Process      string `yaml:"process"`
	Tenant       string `yaml:"tenant"`
	Holder       string `yaml:"holder"`
	Counterparty string `yaml:"counterparty"`
	// Institution is the counterparty's tenant or rail.
	Institution string `yaml:"institution"`
	// Key is the idempotency key. By default each step has its own.
	Key       string `yaml:"key"`
	Variables object `yaml:"variables"`
}

// opening returns the step's request, without its tenant and its key.
func (s openStep) opening() (o starts.Opening, err error) {
	o = starts.Opening{Process: s.Process, CreatedBy: defaultCaller}
	holder, err := parseParty(cmp.Or(s.Holder, defaultPayer))
	o.Holder = public.Party{Type: holder.Type, ID: holder.ID}
	if err == nil && s.Counterparty != "" {
		var other contract.Party
		other, err = parseParty(s.Counterparty)
		o.Counterparty = public.Party{Type: other.Type, ID: other.ID, Institution: s.Institution}
	}
	if err != nil {
		return o, fmt.Errorf("open: %w", err)
	}
	text, err := json.Marshal(s.Variables)
	if err == nil {
		err = json.Unmarshal(text, &o.Variables)
	}
	return o, err
}

// openAgreement opens an agreement as /v1 does.
func (r *run) openAgreement(ctx context.Context, s openStep) error {
	o, err := s.opening()
	if err != nil {
		return err
	}
	tenantID := cmp.Or(s.Tenant, payerTenant)
	if len(r.hub.agreements.Grants.OfAgreement(tenantID, s.Process)) == 0 {
		return fmt.Errorf("open: the tenant %s has no grant with holder or counterparty for the process %q", tenantID, s.Process)
	}
	o.Tenant, _ = r.hub.orders.Tenants.Get(tenantID)
	o.Key = cmp.Or(s.Key, r.nextName())
	accepted, err := r.hub.agreements.Open(ctx, o)
	r.record(accepted, err)
	r.orders[len(r.orders)-1].plain = err == nil
	return nil
}

// startedOrder returns the latest payment that a flow has started under a name; the zero order if there is none.
func (r *run) startedOrder(ctx context.Context, name string) (found order) {
	for _, p := range r.payments(ctx) {
		if start := p.Terms.Start; start != nil && start.Name == name {
			found = order{key: entry.KeyOf(p.Terms)}
		}
	}
	return found
}
