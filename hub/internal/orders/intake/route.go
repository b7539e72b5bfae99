package intake

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/rules/decision"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// RailsFor returns the rails that pay a payee: the one that is named, or those of the tenant's route if nothing is named.
func RailsFor(t tenant.Tenant, named string, payee contract.Party, currency string) (_ tenant.Route, found bool) {
	if named != "" {
		return tenant.Route{Rails: []string{named}}, t.HasRail(named)
	}
	return t.RouteFor(payee, currency)
}

// CollectionRail returns the rail that a route gives to a collection whose caller names none, or "". If the entrance has a default that
// the tenant serves, only a route for collections overrides it. There is no failover, because a second prompt could charge the payer twice.
func CollectionRail(t tenant.Tenant, payer contract.Party, currency string, hasDefault bool) string {
	route, found := t.CollectionRouteFor(payer, currency)
	if !found && !hasDefault {
		route, found = t.RouteFor(payer, currency)
	}
	// A decision is written for payouts, and may overrule the route's rails.
	if !found || route.Decision != "" || !t.HasRail(route.Rails[0]) {
		return ""
	}
	return route.Rails[0]
}

// route chooses the places and the flow of a valid order. It reads nothing but the tenants' settings.
func (s *Service) route(o Order, id string) (Request, error) {
	r := Request{
		Once:  sdk.Once{OnceKey: sdk.OnceKey{Tenant: o.Tenant.ID, API: o.API, Key: id}, BodyHash: o.hash(o.named())},
		Terms: o.terms(id), Details: o.Details, Channel: o.Channel,
	}
	var err error
	switch {
	case o.Channel.GSMA != nil:
		err = s.routeGSMA(o, &r)
	case o.Kind == payment.KindRequest:
		return s.routeRequest(o, r)
	case o.Kind == payment.KindCollection:
		err = routeCollection(o, &r)
	default:
		err = s.routeTransfer(o, &r)
	}
	r.Once.Variables = o.variables(r, s.Now())
	return r, cmp.Or(err,
		CheckCallingCode(o.Tenant, r.Terms.PayerRail, FieldPayerID, o.Payer).Err(),
		CheckCallingCode(o.Tenant, r.Terms.PayeeRail, FieldPayeeID, o.Payee).Err(),
	)
}

// CheckCallingCode rejects a national phone number on a rail unless the tenant has a country. No hook or route would recognise it.
func CheckCallingCode(owner tenant.Tenant, railID string, field Field, party contract.Party) (v Violations) {
	if owner.HasRail(railID) && owner.Country == "" && partyid.LacksCallingCode(party) {
		v.Add(Malformed, field, "must begin with its country code, because the tenant has no country")
	}
	return v
}

func (s *Service) routeTransfer(o Order, r *Request) (err error) {
	named := o.named()
	route, onRail := RailsFor(o.Tenant, named, o.Payee, o.Amount.Currency)
	if onRail && named == "" && route.MayReachStranger(o.Payee, o.Instruction.To.BankCode) {
		return missingInstitution(o.Tenant, tenant.ErrLocalIdentifier)
	}
	// Only the scheme converts, so the other rails of its route cannot take a conversion.
	schemeConverts := o.converts() && route.Decision == "" && slices.Contains(route.Rails, tenant.SchemeMojaloop)
	if !onRail || schemeConverts {
		institution, err := s.payeeInstitution(o)
		if err != nil {
			return err
		}
		r.Once.BodyHash = o.hash(institution)
		if !o.Tenant.HasRail(institution) {
			return routeToInstitution(o, r, institution)
		}
		named, route = institution, tenant.Route{Rails: []string{institution}}
	}
	if o.converts() {
		return invalid(Malformed, FieldPayerCurrency, noConversion)
	}
	r.payOut(route)
	r.Terms.Reroute = r.Terms.ExecuteAt != 0 && named == ""
	r.Once.ProcessID, err = FlowFor(o.Tenant, tenant.PurposePayout)
	return err
}

// payOut sends a payment along a route.
func (r *Request) payOut(route tenant.Route) {
	r.Terms.PayeeTenant, r.Terms.PayeeRail, r.Terms.RoutedBy = "", route.Rails[0], route.Decision
	if len(route.Rails) > 1 {
		r.Terms.Route = route.Rails
	}
}

// payeeInstitution returns the tenant, the scheme's participant or the rail that an order names, or the caller's default.
func (s *Service) payeeInstitution(o Order) (string, error) {
	named := o.named()
	payee, err := s.Tenants.Payee(o.Tenant, o.Payee, named)
	switch {
	case o.Tenant.HasRail(named):
		return named, nil
	case err == nil:
		return payee.ID, nil
	case named == "":
		return "", missingInstitution(o.Tenant, err)
	}
	return "", invalid(Unroutable, FieldPayeeInstitution, "is invalid: %v%s", err, railsHint(o.Tenant))
}

func missingInstitution(caller tenant.Tenant, cause error) error {
	return invalid(Unroutable, FieldPayeeInstitution, "is missing: %v%s", cause, railsHint(caller))
}

func railsHint(t tenant.Tenant) string {
	if len(t.Rails) == 0 {
		return ""
	}
	return fmt.Sprintf("; the tenant's rails are %v", t.RailIDs())
}

// routeToInstitution pays a customer of a tenant, or of a participant in the caller's scheme.
func routeToInstitution(o Order, r *Request, institution string) (err error) {
	unnamed := o.named() == ""
	// The same account number may be a stranger's here. A tenant's own flow may read the code.
	dropsBankCode := executor.NeedsBankCode(o.Payee, o.Instruction.To) || o.Instruction.To.BankCode != "" && !o.Instruction.To.BankCodeOptional
	switch {
	case dropsBankCode && unnamed && !o.Tenant.Binds(tenant.PurposeTransfer):
		return invalid(Malformed, FieldPayeeBankCode, "needs a rail, and no route matches: name one as %s", FieldPayeeInstitution)
	case o.Confirm && o.converts():
		return invalid(Malformed, FieldConfirm, "must be absent: a payment with payerCurrency always waits for the payer's consent")
	case o.Confirm && o.Tenant.Flow() == flows.MojaloopTransfer:
		return invalid(Malformed, FieldConfirm, "must be absent: the flow mojaloop-transfer cannot stop for a confirmation")
	case institution == o.Tenant.ID && SameParty(o.Payer, o.Payee):
		return invalid(SameParties, FieldPayee, "is the payer")
	}
	r.Terms.PayeeTenant, r.Counterparty, r.Unplaced = institution, institution, true
	r.NamesDFSP = !unnamed || o.Payee.Type == partyid.Account // Its default is the tenant itself, and no scheme may overrule that.
	if o.converts() {
		r.PayerCurrency = o.PayerCurrency
	}
	r.Once.ProcessID, err = FlowFor(o.Tenant, tenant.PurposeTransfer)
	return err
}

// routeCollection collects on a rail, or by the tenant's flow for a scheme and an account system.
func routeCollection(o Order, r *Request) (err error) {
	r.Terms.PayeeTenant, r.Counterparty = o.Tenant.ID, o.Tenant.ID
	purpose := tenant.PurposeRailCollection
	if o.Tenant.HasRail(o.collectsOn()) {
		r.Terms.PayerRail = o.collectsOn()
	} else {
		purpose, r.Unplaced = tenant.PurposeCollection, true
	}
	r.Once.ProcessID, err = FlowFor(o.Tenant, purpose, "{scheme}", o.Via, "{ams}", o.Channel.AccountSystem)
	if err != nil && len(o.Tenant.Rails) > 0 {
		return unknownScheme(o.Tenant, err)
	}
	return err
}

// The time that a payer has for a request to pay by default, and at most.
const (
	defaultConsentTime = contract.Span(time.Hour)
	longestConsentTime = 366 * 24 * time.Hour
)

// routeRequest sends a request to pay to the payer's institution. Its instance moves no money: the payer's consent starts a transfer.
func (s *Service) routeRequest(o Order, r Request) (Request, error) {
	payer, err := s.Tenants.Payee(o.Tenant, o.Payer, o.Payer.FSP) // the other institution, here the payer's
	if errors.Is(err, tenant.ErrLocalIdentifier) {
		return r, invalid(WrongPayerInstitution, FieldPayerInstitution, "is missing: %v", err)
	}
	if err != nil && o.SharedKey {
		// The same request with a rail is a collection.
		return r, invalid(WrongPayerInstitution, FieldPayerInstitution,
			"must be a tenant of this hub, or one of the rails %v", o.Tenant.RailIDs())
	}
	if err != nil {
		return r, invalid(WrongPayerInstitution, FieldPayerInstitution, "must be a tenant of this hub")
	}
	r.Once.BodyHash, r.Counterparty, r.Terms.PayeeTenant = o.hash(payer.ID), payer.ID, o.Tenant.ID
	if o.Tenant.Scheme == tenant.SchemeLocal {
		r.Terms.Tenant = payer.ID // whose ledger the flow asks first
	} else {
		r.Terms.PayerRail = o.Tenant.Scheme
	}
	consentTime := cmp.Or(contract.Span(o.Tenant.Times.ConsentTime), defaultConsentTime)
	if at := o.Instruction.ExpiresAt; at != 0 {
		left := time.UnixMilli(at).Sub(s.Now()).Truncate(time.Second)
		consentTime = contract.Span(min(max(left, time.Second), longestConsentTime))
	}
	variables := o.variables(r, s.Now())
	variables.ConsentTime = consentTime
	if o.Tenant.Scheme == tenant.SchemeMojaloop {
		variables.Details = &o.Details
	}
	r.Terms.Kind, r.Terms.CorrelationID, r.Terms.ConfirmMillis = payment.KindRequest, "", time.Duration(consentTime).Milliseconds()
	r.Once.Variables, r.Once.Journal = variables, journal.OpenRequest(r.Once, r.Terms)
	r.Once.ProcessID, err = FlowFor(o.Tenant, tenant.PurposeTransactionRequest)
	return Request{Once: r.Once, Counterparty: r.Counterparty}, err
}

// railList is the result of a routing decision: a rail's id, or a list of them.
type railList []string

// UnmarshalJSON implements json.Unmarshaler.
func (l *railList) UnmarshalJSON(text []byte) error {
	var id string
	if string(text) != "null" && json.Unmarshal(text, &id) == nil {
		*l = railList{id}
		return nil
	}
	return json.Unmarshal(text, (*[]string)(l))
}

// decideRoute replaces the route of a payout with the result of its decision, if that has one.
func decideRoute(ctx context.Context, client *sdk.Client, tenants *tenant.Directory, terms *payment.Terms) error {
	if terms.RoutedBy == "" {
		return nil
	}
	input := decision.RouteInput(terms.Owner(), terms.Payer, terms.Payee, terms.Amount)
	var rails railList
	err := decision.Evaluate(ctx, client.Gateway(), terms.RoutedBy, input, &rails)
	if code := status.Code(err); code != codes.OK && code != codes.Unknown && code != codes.NotFound {
		return err // the engine is not available
	}
	if err == nil && len(rails) == 0 {
		return nil
	}
	if owner, _ := tenants.Get(terms.Owner()); err == nil {
		err = owner.CheckRoute(rails)
	}
	if err != nil {
		return &hooks.BindingError{Reason: fmt.Sprintf("the payment cannot be routed by %q: %v", terms.RoutedBy, err)}
	}
	terms.Route, terms.PayeeRail = rails, rails[0]
	return nil
}
