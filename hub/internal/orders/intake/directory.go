package intake

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/directory"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// The parts of a payee that a directory has given. No entrance has a name of its own for them.
const (
	FieldResolvedType        Field = "the directory's type"
	FieldResolvedID          Field = "the directory's id"
	FieldResolvedInstitution Field = "the directory's institution"
	FieldResolvedName        Field = "the directory's name"
	FieldResolvedBankCode    Field = "the directory's bank code"
)

// AuthorizeScope returns a [*ForbiddenError] unless a caller may use a scope. accounts are as in [Envelope]. The scope selects the
// register that the directory reads, and the caller learns who is enrolled there, even if nothing is paid.
func (s *Service) AuthorizeScope(scope directory.Scope, accounts []string) error {
	if len(accounts) == 0 {
		return nil
	}
	d := s.Directories[scope.Tenant]
	payer := d.PayerOf(scope.Program)
	mayPay := payer.ID != "" && public.Viewer{Accounts: accounts}.Covers(payer)
	if scope.Program != "" && !mayPay {
		return &ForbiddenError{Field: FieldProgram, Problem: "has no account among those that this key is limited to"}
	}
	// Dropping the value instead could resolve an id in another register, and so pay another person.
	if scope.Registrar != "" && d.HasBeneficiaries(scope.Program) {
		return &ForbiddenError{Field: FieldRegistrar, Problem: "must be absent, because this key is limited to accounts"}
	}
	return nil
}

// Resolve returns the payees of the beneficiaries that a tenant's directory knows. If that fails, the error is an [*UnavailableError].
// A caller with limited accounts gets a [*ForbiddenError] unless the programme of its authorized scope lists each type.
func (s *Service) Resolve(
	ctx context.Context, scope directory.Scope, accounts []string, names []directory.Name,
) (map[directory.Name]directory.Payee, error) {
	d := s.Directories[scope.Tenant]
	// Paying such a name unresolved instead could pay another person.
	if len(accounts) > 0 && slices.ContainsFunc(names, func(n directory.Name) bool { return !d.ProgramHas(scope.Program, n.Type) }) {
		const problem = "is resolved by the tenant's directory, and a key with limited accounts may use only the types of its programme"
		return nil, &ForbiddenError{Field: FieldPayeeType, Problem: problem}
	}
	found, err := d.Adapter.Resolve(ctx, scope, names)
	if failed, ok := errors.AsType[*directory.UnavailableError](err); ok {
		s.Log.Warn("a directory gave no valid response", "tenant", scope.Tenant, "error", failed.Cause)
		return nil, &UnavailableError{Cause: err}
	}
	return found, err
}

// namesIn returns the names in an order that its tenant's directory resolves; the zero value if there are none.
func (s *Service) namesIn(o Order) (names contract.ResolvedFrom) {
	if o.Kind != payment.KindTransfer || o.API != journal.APITransfer {
		return names
	}
	d := s.Directories[o.Tenant.ID]
	if o.Payer.ID == "" && d.PayerOf(o.Program).ID != "" {
		names.Program = o.Program
	}
	if kind, isBeneficiary := d.BeneficiaryType(o.Program, o.Payee.Type); isBeneficiary {
		names.Beneficiary = contract.Party{Type: kind, ID: o.Payee.ID}
	}
	return names
}

// resolved returns an admissible order with the parties that its names stand for.
func (s *Service) resolved(ctx context.Context, o Order) (Order, error) {
	scope := directory.Scope{Tenant: o.Tenant.ID, Program: o.Program, Registrar: o.Registrar}
	o.Rejection = cmp.Or(o.Rejection, s.AuthorizeScope(scope, o.Accounts))
	names, d := s.namesIn(o), s.Directories[o.Tenant.ID]
	if names.Program != "" {
		payer := d.PayerOf(names.Program)
		o.Payer.Type, o.Payer.ID = payer.Type, payer.ID
	}
	o.dial(&o.Payer, FieldPayerID)
	if names.Beneficiary.ID == "" { // A beneficiary's id may only look like a phone number.
		o.dial(&o.Payee, FieldPayeeID)
	}
	if err := o.admissible(s.Now()); err != nil || names == (contract.ResolvedFrom{}) {
		return o, err
	}
	// Payment Hub EE's workers read the parties from channelRequest, so that variable is written from the order.
	o.Instruction.ResolvedFrom, o.Channel.Body = names, nil
	if names.Beneficiary.ID == "" {
		return o, nil
	}
	name := directory.Name{Type: names.Beneficiary.Type, ID: names.Beneficiary.ID}
	found, err := s.Resolve(ctx, scope, o.Accounts, []directory.Name{name})
	if err != nil {
		return o, err
	}
	payee, known := found[name]
	if !known {
		return o, invalid(Unroutable, FieldPayeeID, "is no beneficiary in the tenant's directory")
	}
	return o.paying(payee)
}

// paying returns the order with a beneficiary's payee. What the caller has said about that must not contradict the directory.
func (o Order) paying(payee directory.Payee) (Order, error) {
	v := slices.Concat(
		CheckIdentifier(FieldResolvedType, payee.Type, FieldResolvedID, payee.ID),
		CheckText(FieldResolvedName, payee.Name, MaxName), CheckText(FieldResolvedBankCode, payee.BankCode, MaxBankCode),
	)
	const differs = "must be absent, or the one that the directory has for the beneficiary"
	if named := o.named(); named != "" && named != payee.Institution {
		v.Add(WrongPayeeInstitution, FieldPayeeInstitution, differs)
	}
	to := &o.Instruction.To
	if to.BankCode != "" && to.BankCode != payee.BankCode {
		v.Add(Malformed, FieldPayeeBankCode, differs)
	}
	if o.Payee.SubID != "" {
		v.Add(Malformed, FieldPayeeSubID, "must be absent for a beneficiary")
	}
	o.Payee = contract.Party{Type: payee.Type, ID: payee.ID, FSP: payee.Institution}
	to.Name, to.BankCode, to.BankCodeOptional = cmp.Or(to.Name, payee.Name), payee.BankCode, false
	o.dial(&o.Payee, FieldResolvedID)
	return o, cmp.Or(v.Err(), o.Rejection)
}

// errNotRepeated is the rejection that [Service.unlessRepeated] returns for a new order which is yet to be resolved.
var errNotRepeated = errors.New("the order is new")
