package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/hub/internal/payments/receipts"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// IncomingPath begins the path on which a rail's adapter reports money that has arrived. The tenant's id and the rail's follow.
const IncomingPath = "/rails/incoming/"

// RegisterIncoming adds the route for incoming payments to a mux. It needs one of a rail's keys. A client of the payment API has no
// such key, because a report credits an account without debiting one.
func (a *API) RegisterIncoming(mux *http.ServeMux, all places.Set) {
	a.rails = all
	mux.Handle(http.MethodPost+" "+IncomingPath+"{tenant}/{rail}", a.serve(func(r *http.Request) reply {
		on := all.Find(r.PathValue("tenant"), r.PathValue("rail"))
		scheme, key, _ := strings.Cut(r.Header.Get("Authorization"), " ")
		if on == nil || !strings.EqualFold(scheme, "Bearer") || !on.HasKey(key) {
			denied := refuse(problem(http.StatusUnauthorized, codeForbidden, "this needs one of the rail's incomingKeys as a bearer token"))
			denied.header = http.Header{"Www-Authenticate": {`Bearer realm="payhub"`}}
			return denied
		}
		report, p := readReport(r)
		if p != nil {
			return refuse(p)
		}
		return a.receive(r.Context(), on, report)
	}, a.patience))
}

// ReceiveIncoming starts the payment of money that has arrived on a rail, once for each of the rail's references.
func (a *API) ReceiveIncoming(ctx context.Context, on *places.Configured, in rail.Incoming) error {
	in.Payer.ID, in.Account = in.Payer.ID[:min(len(in.Payer.ID), maxTyped)], in.Account[:min(len(in.Account), maxTyped)]
	report := incomingReport{ProviderReference: in.ProviderReference, Payer: in.Payer, Account: &in.Account, Amount: payment.Wire(in.Amount)}
	report.PayerName, report.PayerBankCode = in.PayerName, in.PayerBankCode
	report.unverified = in.Unverified
	var v violations
	report.validate(&v)
	report.Note = oneLine(in.Description) // the money has arrived, so no text of its payer is a reason to reject it
	p := v.problem()
	if p == nil {
		p = a.receive(ctx, on, report).problem
	}
	switch {
	case p == nil:
		return nil
	case p.status == http.StatusBadRequest || p.status == http.StatusConflict:
		return fmt.Errorf("%w (%s)", places.ErrConflict, p.Code)
	}
	return fmt.Errorf("the hub returned HTTP %d (%s)", p.status, p.Code)
}

// maxTyped bounds an identifier, in bytes.
const maxTyped = 128

// incomingReport is the Incoming of the rail contract.
type incomingReport struct {
	ProviderReference string          `json:"providerReference"`
	Payer             contract.Party  `json:"payer"`
	PayerName         string          `json:"payerName"`
	PayerBankCode     string          `json:"payerBankCode"`
	Payee             *contract.Party `json:"payee"`
	Account           *string         `json:"account"`
	Amount            contract.Amount `json:"amount"`
	Note              string          `json:"note"`
	// unverified is [rail.Incoming.Unverified].
	unverified bool
}

// validate checks what the adapter controls. The money has moved, so what a customer has typed or a provider has masked is accepted.
func (in incomingReport) validate(v *violations) {
	if strings.TrimSpace(in.ProviderReference) == "" {
		v.add(codeMissing, "providerReference", "is missing: it is the idempotency key of the payment")
	}
	text(v, "providerReference", in.ProviderReference, 128)
	validateReportedParty(v, "payer", in.Payer)
	switch {
	case in.Payee == nil && in.Account == nil:
		v.add(codeMissing, "payee", "is missing: name the payee or the account")
	case in.Payee != nil && in.Account != nil:
		v.add(codeFormat, "account", "must be absent if there is a payee")
	case in.Payee != nil:
		validateReportedParty(v, "payee", *in.Payee)
	case len(*in.Account) > maxTyped:
		v.add(codeFormat, "account", "must have at most 128 bytes")
	}
	validateAmount(v, "amount", in.Amount)
	text(v, "note", in.Note, 256)
}

func validateReportedParty(v *violations, field string, p contract.Party) {
	if !slices.Contains(partyTypes, p.Type) {
		v.add(codeFormat, field+".partyIdType", "must be one of %s", strings.Join(partyTypes, ", "))
	}
	if len(p.ID) > maxTyped {
		v.add(codeFormat, field+".partyIdentifier", "must have at most 128 bytes")
	}
	pathSegment(v, field+".partySubIdOrType", p.SubID)
}

func reportedParty(p contract.Party) contract.Party {
	return contract.Party{Type: p.Type, ID: places.AsTyped(p.ID), SubID: p.SubID}
}

func readReport(r *http.Request) (report incomingReport, p *Problem) {
	body, p := readBody(r)
	if p == nil {
		body, p = canonical(body)
	}
	if p != nil {
		return report, p
	}
	var v violations
	if decode(body, &report, &v) {
		report.validate(&v)
	}
	return report, v.problem()
}

// receive starts the payment of a valid report, unless the money is that of a collection.
func (a *API) receive(ctx context.Context, on *places.Configured, report incomingReport) reply {
	receiver, _ := a.tenants.Get(on.Place.Tenant)
	flow, p := flowFor(receiver, tenant.PurposeIncoming)
	if p != nil {
		return refuse(p)
	}
	amount, _ := money.Parse(report.Amount.Value, report.Amount.Currency) // it was validated
	ctx, cancel := context.WithTimeout(ctx, receipts.StartTimeout)
	defer cancel()
	receipt, err := receipts.Receipt{On: on, Reference: report.ProviderReference, Amount: amount}.Canonical(ctx)
	if err != nil {
		return refuse(engineProblem(ctx, err, flow))
	}
	report.ProviderReference = receipt.Reference
	key, err := receipt.Key(ctx)
	if err != nil {
		return refuse(issuerProblem(err))
	}
	id := key.Key
	if report.Account != nil {
		in := rail.Incoming{ProviderReference: report.ProviderReference, Payer: report.Payer, Account: *report.Account, Amount: amount}
		in.Unverified = report.unverified
		collection, err := places.Collections{Engine: on.Engine, WithLegs: journal.WithLegs}.Claim(ctx, on.Place, in, key)
		if err != nil {
			return refuse(engineProblem(ctx, err, flow))
		}
		if collection != "" {
			return ok(Created{collection})
		}
		account, party := on.Payee(ctx, in)
		report.Account = &account
		if party.Type != "" {
			report.Payee = &party
		}
	}
	terms := report.terms(on, id, amount)
	if first := expiredIncoming(ctx, a.archive, terms); first != nil {
		return a.repeatOf(first.Terms, terms)
	}
	// The hash has only the amount, because a confirmation and a statement may spell the same parties differently.
	answer := a.begin(ctx, posted{caller: receiver}, work{
		api: apiCollection, flow: flow, id: id, hash: hashOf([]byte(amount.String())),
		variables: map[string]string{"note": report.Note}, terms: &terms, answer: Created{id},
	})
	if answer.problem != nil && answer.problem.Code == codeExists {
		return anotherAmount(id)
	}
	if answer.header.Get(headerReplayed) == "" {
		return answer
	}
	view, err := a.engine.Lookup(ctx, key)
	if err != nil {
		return refuse(engineProblem(ctx, err, flow))
	}
	if first := journal.WithLegs(view); first != nil {
		return a.repeatOf(first.Terms, terms)
	}
	return answer
}

func issuerProblem(err error) *Problem {
	if errors.Is(err, receipts.ErrNoIssuer) {
		return problem(http.StatusServiceUnavailable, codeNotThere, err.Error()+": add one, restart payhub, and repeat the report")
	}
	return problem(http.StatusServiceUnavailable, codeUnreachable, "the rail's capabilities cannot be read; repeat the report")
}

func (in incomingReport) terms(on *places.Configured, id string, amount money.Amount) payment.Terms {
	tenantID, rail := on.Place.Tenant, on.Place.Rail
	t := payment.Terms{
		TransactionID: id, PayeeTenant: tenantID,
		Payer: reportedParty(in.Payer), Amount: payment.Wire(amount), PayerRail: rail, Received: in.ProviderReference,
		Instruction: payment.Instruction{
			From:        payment.Profile{Name: oneLine(in.PayerName), BankCode: oneLine(in.PayerBankCode)},
			Description: in.Note, CreatedBy: payment.CreatedByRail(rail),
		},
	}
	t.Unverified = in.unverified
	if in.Payee != nil {
		t.Payee = reportedParty(*in.Payee)
		return t
	}
	t.Payee = contract.Party{Type: "ACCOUNT_ID", ID: places.AsTyped(*in.Account)}
	t.Legs = []payment.Leg{
		{
			ID: payment.PayerLeg, Side: payment.Debit, Role: payment.RolePayer, Amount: amount,
			Place: payment.Place{Tenant: tenantID, Rail: rail}, Party: t.Payer,
		},
		{
			ID: payment.PayeeLeg, Side: payment.Credit, Role: payment.RolePayee, Amount: amount,
			Place: payment.Place{Tenant: tenantID}, Party: t.Payee, Account: t.Payee.ID,
		},
	}
	return t
}
