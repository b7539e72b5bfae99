package intake

import (
	"cmp"
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
)

// Plan is the way that an order would take now.
type Plan struct {
	Kind payment.InstructionKind
	// Rail is the first rail that the payment would try. Without one, Institution is that of the other party, if it is known.
	Rail, Institution string
}

// Check validates, authorises and routes an order as [Service.Submit] does, and starts nothing. It also applies the rules that the
// order's first rail declares. Submit leaves those to the executor, because released routes accept such an order and then abort it.
func (s *Service) Check(ctx context.Context, o Order) (Plan, error) {
	o, err := s.resolved(ctx, o)
	if err != nil {
		return Plan{}, err
	}
	r, err := s.route(o, "unsubmitted")
	if err != nil {
		return Plan{}, err
	}
	if !r.IsPayment() {
		return Plan{Kind: o.Kind, Institution: r.Counterparty}, nil
	}
	return s.checkRouted(ctx, o.Tenant.ID, r)
}

// CheckRow is [Service.Check] for a row of a batch. The row was validated with its batch, so only one on a rail can fail.
func (s *Service) CheckRow(ctx context.Context, tenantID string, order contract.BatchOrder, row contract.BatchRow) error {
	if s.Rails.Find(tenantID, row.PayeeTenant) == nil {
		return nil
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	r, err := s.routeRow(tenantID, order, row)
	if err == nil {
		_, err = s.checkRouted(ctx, tenantID, r)
	}
	return err
}

func (s *Service) checkRouted(ctx context.Context, tenantID string, r Request) (_ Plan, err error) {
	if err := s.Engine.FinishRoute(ctx, &r); err != nil {
		return Plan{}, err
	}
	plan := Plan{Kind: r.Terms.KindOrDefault(), Rail: cmp.Or(r.Terms.PayeeRail, r.Terms.PayerRail)}
	if plan.Rail == "" {
		plan.Institution = r.Terms.PayeeTenant
	}
	if on := s.Rails.Find(tenantID, plan.Rail); on != nil {
		err = checkOnRail(ctx, on, r.Terms)
	}
	return plan, err
}

// FinishRoute takes the routing decisions of [Starter.Start] that need the engine or an account system.
func (s *Starter) FinishRoute(ctx context.Context, r *Request) error {
	if err := s.bypassScheme(ctx, r); err != nil {
		return err
	}
	owner, _ := s.tenants.Get(r.Terms.Owner())
	r.place(owner)
	return decideRoute(ctx, s.Client, s.tenants, &r.Terms)
}

func checkOnRail(ctx context.Context, on *places.Configured, t payment.Terms) error {
	ctx, cancel := context.WithTimeout(ctx, capabilitiesTimeout)
	defer cancel()
	var rules rail.Rules
	can, err := on.Capabilities(ctx)
	if err == nil {
		rules, err = on.Rules(ctx)
	}
	if err != nil {
		return &UnavailableError{Cause: fmt.Errorf("the rules of the rail %s cannot be read", on.Place.Rail)}
	}
	kind, party, institution := rail.Payout, t.Payee, FieldPayeeInstitution
	fields := map[rail.Part]Field{rail.PartType: FieldPayeeType, rail.PartID: FieldPayeeID}
	if t.PayeeRail == "" {
		kind, party, institution = rail.Collect, t.Payer, FieldPayerInstitution
		fields = map[rail.Part]Field{rail.PartType: FieldPayerType, rail.PartID: FieldPayerID}
	}
	fields[rail.PartAmount], fields[rail.PartCurrency] = FieldAmount, FieldCurrency
	if !can.Supports(kind) {
		return invalid(Malformed, institution, "leads to the rail %s, which has no operation %s", on.Place.Rail, kind)
	}
	v := Misfits(can, t)
	amount, _ := money.Parse(t.Amount.Value, t.Amount.Currency) // it was validated
	breaches, err := rules[kind].Check(party, amount)
	if err != nil {
		return &UnsupportedError{Reason: fmt.Sprintf("the rail %s declares an invalid rule: %v", on.Place.Rail, err)}
	}
	for _, b := range breaches {
		v.Add(Malformed, fields[b.Part], "%s on the rail %s", b.Problem, on.Place.Rail)
	}
	return v.Err()
}
