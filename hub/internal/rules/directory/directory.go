// Package directory turns a programme into the payer's account, and a beneficiary's id into a party and an institution. An entrance
// calls it once, before a payment's terms or a batch's rows are stored. It keeps no state.
package directory

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// Directory is that of one tenant. The zero value resolves nothing.
type Directory struct {
	// Programs are by the ids that callers send.
	Programs map[string]Program
	// BeneficiaryTypes are the types of the payees that Adapter resolves in every order.
	BeneficiaryTypes []string
	// Adapter is required if there are such types, here or in a programme.
	Adapter *Adapter
}

// Program is a programme of a tenant.
type Program struct {
	// Payer may be the zero value.
	Payer contract.Party
	// BeneficiaryTypes add to those of the directory.
	BeneficiaryTypes []string
}

// Set has the directories by the tenant's id.
type Set map[string]Directory

// Scope is what a caller has said about its beneficiaries as a whole.
type Scope struct {
	Tenant    string `json:"tenant"`
	Program   string `json:"program,omitempty"`
	Registrar string `json:"registeringInstitution,omitempty"`
}

// Name is a beneficiary as the caller has written it.
type Name struct {
	Type string `json:"type"`
	ID   string `json:"id"`
}

// Party returns the name in the form in which terms and rows keep it.
func (n Name) Party() contract.Party { return contract.Party{Type: n.Type, ID: n.ID} }

// Payee is where a beneficiary is paid. The entrance validates it like a payee that a caller has named.
type Payee struct {
	Type        string `json:"type"`
	ID          string `json:"id"`
	Institution string `json:"institution"`
	Name        string `json:"name"`
	BankCode    string `json:"bankCode"`
}

// PayerOf returns the account of a programme; the zero value if it has none.
func (d Directory) PayerOf(program string) contract.Party { return d.Programs[program].Payer }

// LacksPayerOf reports whether a caller has named a programme without an account. A tenant without programmes uses the name as a label.
func (d Directory) LacksPayerOf(program string) bool {
	return program != "" && len(d.Programs) > 0 && d.PayerOf(program).ID == ""
}

// NoPayer continues the name of a payer's field in a validation error, if [Directory.LacksPayerOf] its programme.
const NoPayer = "is missing, and the tenant's directory has no account for the programme %.64s"

// HasBeneficiaries reports whether any payee of a programme can be a beneficiary. program may be empty.
func (d Directory) HasBeneficiaries(program string) bool {
	return len(d.BeneficiaryTypes)+len(d.Programs[program].BeneficiaryTypes) > 0
}

// BeneficiaryType returns the declared spelling of a payee's type, and reports whether the adapter resolves that type.
func (d Directory) BeneficiaryType(program, payeeType string) (declared string, isBeneficiary bool) {
	for _, declared := range slices.Concat(d.BeneficiaryTypes, d.Programs[program].BeneficiaryTypes) {
		if strings.EqualFold(declared, payeeType) {
			return declared, true
		}
	}
	return "", false
}

// ProgramHas reports whether a programme lists a type itself.
func (d Directory) ProgramHas(program, payeeType string) bool {
	return slices.ContainsFunc(d.Programs[program].BeneficiaryTypes, func(listed string) bool { return strings.EqualFold(listed, payeeType) })
}

// Validate returns an error if a type is declared that nothing resolves, or an adapter that gets no type.
func (d Directory) Validate(hasAdapter bool) error {
	types := slices.Clone(d.BeneficiaryTypes)
	for id, program := range d.Programs {
		if id == "" || program.Payer.ID == "" && len(program.BeneficiaryTypes) == 0 {
			return fmt.Errorf("the programme %q needs an id, and an account or beneficiaryTypes", id)
		}
		types = append(types, program.BeneficiaryTypes...)
	}
	switch {
	case slices.Contains(types, ""):
		return errors.New("beneficiaryTypes has an empty type")
	case (len(types) > 0) != hasAdapter:
		return errors.New("url and beneficiaryTypes need each other")
	}
	return nil
}
