package payroll

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/directory"
)

// resolution is what a tenant's directory says about the names in one file. The zero value resolves nothing. A retry uses that, so
// its rows keep their parties.
type resolution struct {
	directory directory.Directory
	program   string
	payees    map[directory.Name]directory.Payee
	// listing is set during the first reading of a file, which only lists its beneficiaries.
	listing *nameList
}

type nameList struct {
	names []directory.Name
	seen  map[directory.Name]bool
}

// Directories returns those of the hub. The service of an API that is not part of one has none.
func (s *Service) Directories() directory.Set { return s.deps.Orders.Directories }

// errNotRepeated is the rejection that [Service.repeatOr] returns for a new batch which is yet to be resolved.
var errNotRepeated = errors.New("the batch is new")

// hasBeneficiaries reports whether the file of an order may need the tenant's adapter.
func (s *Service) hasBeneficiaries(tenantID string, order contract.BatchOrder) bool {
	return s.Directories()[tenantID].HasBeneficiaries(order.Program)
}

// resolve looks up all beneficiaries of a file. It has a slot only while it reads the file, so a slow adapter delays no other tenant.
func (s *Service) resolve(ctx context.Context, request Request) (resolution, error) {
	owner, order, file := request.Tenant, request.Order, request.File
	r := resolution{directory: s.Directories()[owner.ID], program: order.Program}
	if !s.hasBeneficiaries(owner.ID, order) {
		return r, nil
	}
	if !s.deps.Slots.Acquire(ctx) {
		return r, ErrBusy
	}
	rows, list := newRowList(s.deps.Tenants, owner, file.payee), &nameList{seen: map[directory.Name]bool{}}
	rows.resolution = r
	rows.resolution.listing = list
	file.read(rows) // The second reading reports the validation errors.
	s.deps.Slots.Release()
	if len(list.names) > maxRows {
		return r, ErrTooManyRows
	}
	var err error
	r.payees, err = s.deps.Orders.Resolve(ctx, scopeOf(owner.ID, order), request.Accounts, list.names)
	return r, err
}

func scopeOf(tenantID string, order contract.BatchOrder) directory.Scope {
	return directory.Scope{Tenant: tenantID, Program: order.Program, Registrar: order.Institution}
}

func (r resolution) payer() contract.Party { return r.directory.PayerOf(r.program) }

func (r resolution) lacksPayer() bool { return r.directory.LacksPayerOf(r.program) }

// beneficiary returns the name of a row's payee, and reports whether the adapter resolves it. The type may have any spelling of a file.
func (r resolution) beneficiary(f rowFields) (directory.Name, bool) {
	kind, isBeneficiary := r.directory.BeneficiaryType(r.program, partyType(strings.TrimSpace(f.PayeeType)))
	return directory.Name{Type: kind, ID: f.Payee}, isBeneficiary
}

// list notes the beneficiary of a row, if it has a valid one.
func (r resolution) list(f rowFields) {
	name, isBeneficiary := r.beneficiary(f)
	isValid := name.ID != "" && len(intake.CheckSegment("", name.ID)) == 0
	if isBeneficiary && isValid && !r.listing.seen[name] && len(r.listing.names) <= maxRows {
		r.listing.seen[name], r.listing.names = true, append(r.listing.names, name)
	}
}

// resolveRow puts the programme's account and the beneficiary's payee into a row. It returns the names that errors then give its fields.
func (l *rowList) resolveRow(v *violations, names *rowFields, f *rowFields) (_ *rowFields, from contract.ResolvedFrom) {
	r := l.resolution
	if payer := r.payer(); f.Payer == "" && payer.ID != "" {
		f.PayerType, f.Payer, from.Program = payer.Type, payer.ID, r.program
	}
	if f.Payer == "" && r.lacksPayer() {
		v.add(intake.Missing, names.Payer, directory.NoPayer, r.program)
		return names, from
	}
	name, isBeneficiary := r.beneficiary(*f)
	if !isBeneficiary {
		return names, from
	}
	payee, known := r.payees[name]
	if !known {
		v.add(intake.Unroutable, names.Payee, "is no beneficiary in the tenant's directory")
		return names, from
	}
	if l.owner.HasRail(f.Mode) {
		f.PayeeFSP = cmp.Or(f.PayeeFSP, f.Mode)
	} else if l.owner.HasRail(payee.Institution) && isSchemeMode(f.Mode) { // A caller has one mode for all its rows.
		f.Mode = ""
	}
	const differs = "must be empty, or the one that the directory has for the beneficiary"
	if named := cmp.Or(f.PayeeFSP, l.payee); named != "" && named != payee.Institution {
		v.add(intake.Malformed, names.PayeeFSP, differs)
	}
	if f.BankCode != "" && f.BankCode != payee.BankCode {
		v.add(intake.Malformed, names.BankCode, differs)
	}
	f.PayeeType, f.Payee, f.PayeeFSP, f.BankCode = payee.Type, payee.ID, payee.Institution, payee.BankCode
	f.PayeeName, from.Beneficiary = cmp.Or(f.PayeeName, intake.OneLine(payee.Name)), name.Party()
	shown := *names
	shown.PayeeType, shown.Payee = string(intake.FieldResolvedType), string(intake.FieldResolvedID)
	shown.PayeeFSP, shown.BankCode = string(intake.FieldResolvedInstitution), string(intake.FieldResolvedBankCode)
	return &shown, from
}
