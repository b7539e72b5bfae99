package intake

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/receipts"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Report is money that has arrived on a rail. It is the Incoming of the rail contract, and its violations have that contract's names.
type Report struct {
	ProviderReference string          `json:"providerReference"`
	Payer             contract.Party  `json:"payer"`
	PayerName         string          `json:"payerName"`
	PayerBankCode     string          `json:"payerBankCode"`
	Payee             *contract.Party `json:"payee"`
	Account           *string         `json:"account"`
	Amount            contract.Amount `json:"amount"`
	Note              string          `json:"note"`
	// PaidAt counts only as a time in RFC 3339. The money has moved, so another value is no reason to reject the report.
	PaidAt any `json:"paidAt"`
	// unverified is [rail.Incoming.Unverified].
	unverified bool
	evidence   payment.Evidence
}

// ErrNoCapabilities means that a report cannot be keyed now, because its rail does not respond.
var ErrNoCapabilities = errors.New("the rail's capabilities cannot be read")

// ReceiveIncoming is [Service.Receive] for a rail in this process. An error that no repeat can correct is a places.ErrConflict.
func (s *Service) ReceiveIncoming(ctx context.Context, on *places.Configured, in rail.Incoming) error {
	return s.receiveIncoming(ctx, on, in, payment.Evidence{})
}

func (s *Service) receiveIncoming(ctx context.Context, on *places.Configured, in rail.Incoming, evidence payment.Evidence) error {
	in.Payer.ID, in.Account = in.Payer.ID[:min(len(in.Payer.ID), maxID)], in.Account[:min(len(in.Account), maxID)]
	report := Report{
		ProviderReference: in.ProviderReference, Payer: in.Payer, PayerName: in.PayerName, PayerBankCode: in.PayerBankCode,
		Account: &in.Account, Amount: payment.Wire(in.Amount), unverified: in.Unverified, evidence: evidence,
		PaidAt: in.PaidAt.Format(time.RFC3339Nano),
	}
	err := report.validate()
	if err == nil {
		report.Note = OneLine(in.Description) // the money has arrived, so no text of its payer is a reason to reject it
		_, err = s.receive(ctx, on, report)
	}
	_, isInvalid := errors.AsType[*InvalidError](err)
	_, conflicts := errors.AsType[*ConflictError](err)
	if isInvalid || conflicts {
		return fmt.Errorf("%w: %w", places.ErrConflict, err)
	}
	return err
}

// Receive starts the payment of a report, once for each of the rail's references, unless the money is that of a collection.
func (s *Service) Receive(ctx context.Context, on *places.Configured, report Report) (Accepted, error) {
	if err := report.validate(); err != nil {
		return Accepted{}, err
	}
	return s.receive(ctx, on, report)
}

// validate checks what the adapter controls. The money has moved, so what a customer has typed or a provider has masked is accepted.
func (in Report) validate() error {
	var v Violations
	if strings.TrimSpace(in.ProviderReference) == "" {
		v.Add(Missing, "providerReference", "is missing: it is the idempotency key of the payment")
	}
	v = slices.Concat(v, CheckText("providerReference", in.ProviderReference, maxID), checkReportedParty("payer", in.Payer))
	switch {
	case in.Payee == nil && in.Account == nil:
		v.Add(Missing, "payee", "is missing: name the payee or the account")
	case in.Payee != nil && in.Account != nil:
		v.Add(Malformed, "account", "must be absent if there is a payee")
	case in.Payee != nil:
		v = append(v, checkReportedParty("payee", *in.Payee)...)
	case len(*in.Account) > maxID:
		v.Add(Malformed, "account", "must have at most %d bytes", maxID)
	}
	return slices.Concat(v, CheckMoney("amount.amount", "amount.currency", in.Amount), CheckText("note", in.Note, 256)).Err()
}

func checkReportedParty(field Field, p contract.Party) (v Violations) {
	if !slices.Contains(PartyTypes, p.Type) {
		v.Add(Malformed, field+".partyIdType", "must be one of %s", strings.Join(PartyTypes, ", "))
	}
	if len(p.ID) > maxID {
		v.Add(Malformed, field+".partyIdentifier", "must have at most %d bytes", maxID)
	}
	return append(v, CheckSegment(field+".partySubIdOrType", p.SubID)...)
}

func reportedParty(p contract.Party) contract.Party {
	return contract.Party{Type: p.Type, ID: places.AsTyped(p.ID), SubID: p.SubID}
}

func (s *Service) receive(ctx context.Context, on *places.Configured, report Report) (Accepted, error) {
	receiver, _ := s.Tenants.Get(on.Place.Tenant)
	flow, err := FlowFor(receiver, tenant.PurposeIncoming)
	if err != nil {
		return Accepted{}, err
	}
	amount, _ := money.Parse(report.Amount.Value, report.Amount.Currency) // it was validated
	ctx, cancel := context.WithTimeout(ctx, receipts.StartTimeout)
	defer cancel()
	receipt, err := receipts.Receipt{On: on, Reference: report.ProviderReference, Amount: amount}.Canonical(ctx)
	if err != nil {
		return Accepted{}, err
	}
	report.ProviderReference = receipt.Reference
	key, err := receipt.Key(ctx)
	if errors.Is(err, receipts.ErrNoIssuer) {
		return Accepted{}, err
	}
	if err != nil {
		return Accepted{}, ErrNoCapabilities
	}
	typed := report.Account
	if typed != nil {
		in := rail.Incoming{ProviderReference: report.ProviderReference, Payer: report.Payer, Account: *report.Account, Amount: amount}
		in.Unverified = report.unverified
		collection, err := places.Collections{Engine: on.Engine, Read: journal.Read}.Claim(ctx, on.Place, in, key)
		if err != nil || collection != "" {
			return Accepted{Key: sdk.OnceKey{Tenant: key.Tenant, Key: collection}}, err
		}
		account, party := on.Payee(ctx, in)
		report.Account = &account
		if party.Type != "" {
			report.Payee = &party
		}
	}
	// The hash has only the amount, because a confirmation and a statement may spell the same parties differently.
	once := sdk.Once{OnceKey: key, BodyHash: Hash([]byte(amount.String())), ProcessID: flow, Variables: map[string]string{"note": report.Note}}
	r := Request{Once: once, Terms: report.terms(on, key.Key, amount)}
	accepted, first, err := s.startIncoming(ctx, receipt, r)
	if err == nil && first != nil && namesOtherPayee(r.Terms, typed, first) {
		return s.startSecondDeposit(ctx, r)
	}
	return accepted, err
}

// startIncoming also returns the payment that has had the report's key before, if there is one.
func (s *Service) startIncoming(ctx context.Context, receipt receipts.Receipt, r Request) (_ Accepted, first *payment.Payment, _ error) {
	record, err := s.recordOf(ctx, receipt, r.Terms)
	if err != nil {
		return Accepted{}, nil, err
	}
	switch first = record.Credit; {
	case first == nil:
		r.Terms.Evidence.MentionedBy = record.MentionedBy
		r.Terms.Evidence.BeforeRecords = r.Terms.PaidAt != 0 && !s.Archive.Keeps(time.UnixMilli(r.Terms.PaidAt))
	case first.Terms.TransactionID == r.Terms.TransactionID:
		return Accepted{Key: r.Once.OnceKey, Repeated: true}, first, s.checkRepeat(first.Terms, r.Terms)
	case r.Terms.Evidence.Row:
		return Accepted{}, nil, &ConflictError{Reason: "the row names the payment " + first.Terms.TransactionID + ", so match it to that"}
	default:
		return Accepted{Key: entry.KeyOf(first.Terms), Repeated: true}, nil, nil
	}
	accepted, err := s.start(ctx, r)
	if errors.Is(err, sdk.ErrKeyReused) {
		return accepted, nil, anotherAmount(r.Once.Key)
	}
	if err != nil || !accepted.Repeated {
		return accepted, nil, err
	}
	view, err := s.Engine.Lookup(ctx, accepted.Key)
	if err != nil {
		return accepted, nil, err
	}
	first = journal.Read(view)
	return accepted, first, s.checkRepeat(first.Terms, r.Terms)
}

func (in Report) terms(on *places.Configured, id string, amount money.Amount) payment.Terms {
	tenantID, rail := on.Place.Tenant, on.Place.Rail
	t := payment.Terms{
		TransactionID: id, PayeeTenant: tenantID,
		Payer: reportedParty(in.Payer), Amount: payment.Wire(amount), PayerRail: rail, Received: in.ProviderReference,
		Instruction: payment.Instruction{
			From:        payment.Profile{Name: OneLine(in.PayerName), BankCode: OneLine(in.PayerBankCode)},
			Description: in.Note, CreatedBy: payment.CreatedByRail(rail), Entrance: contract.EntranceRail,
		},
	}
	t.Unverified, t.Evidence = in.unverified, in.evidence
	text, _ := in.PaidAt.(string)
	if paidAt, err := time.Parse(time.RFC3339, text); err == nil {
		t.PaidAt = max(paidAt.UnixMilli(), 0)
	}
	t.Evidence.HoldIfLikeRow = !in.evidence.Row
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
