// Package starts serves the tasks payhub.payment.start and payhub.payment.repeat, by which a flow orders a further payment.
//
// A start needs an authority. A payment's flow passes on one of that payment's credits, and reserves from it as a correction does, or
// it names one of its tenant's grants. So do a committed hook and an agreement, whose subjects have their tenants and their parties.
// Any other process needs a grant without a name. The tenant and the payer come from that authority, and the payment's id from how the
// engine has started the instance, so no variable can choose any of them. See docs/adr/0061-started-payments.md.
package starts

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/big"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// RejectedError means that a start has ordered nothing. It becomes a BPMN error.
type RejectedError payment.Rejection

// Error implements error.
func (e *RejectedError) Error() string { return e.Reason }

func reject(code contract.Code, format string, args ...any) error {
	return &RejectedError{Code: code, Reason: fmt.Sprintf(format, args...), Malformed: code == contract.CodeInvalidRequest}
}

// malformed is [reject] for a mistake of the model that has another code than INVALID_REQUEST.
func malformed(code contract.Code, format string, args ...any) error {
	return &RejectedError{Code: code, Reason: fmt.Sprintf(format, args...), Malformed: true}
}

// IncidentError means that a start waits until an operator has corrected the settings or the flow.
type IncidentError struct{ Reason string }

// Error implements error.
func (e *IncidentError) Error() string { return e.Reason }

func incident(format string, args ...any) error {
	return &IncidentError{Reason: fmt.Sprintf(format, args...)}
}

// OtherTerms is the error of a name that was used for another order.
func OtherTerms(name string) error {
	return incident("the start %q has already ordered a payment with other terms: give each payment its own request.name", name)
}

// Request is the input of a start.
type Request contract.PaymentStartRequest

const (
	maxName        = 128
	maxDescription = 1024
)

// Parse reads the variable request. It rejects unknown fields, because a flow must not seem to choose what it cannot, such as a tenant.
func Parse(text []byte) (r Request, err error) {
	if err := decode(text, &r); err != nil {
		return r, err
	}
	return r, r.validate()
}

func decode(text []byte, into any) error {
	if err := payment.DecodeRequest(text, into); err != nil {
		return reject(contract.CodeInvalidRequest, "%v", err)
	}
	return nil
}

func checkName(name string) error {
	if name == "" || !intake.Printable(name, maxName) {
		return reject(contract.CodeInvalidRequest, "request.name must be printable text of 1 to %d bytes", maxName)
	}
	return nil
}

func (r Request) validate() error {
	if err := checkName(r.Name); err != nil {
		return err
	}
	switch {
	case r.Amount == "":
		return reject(contract.CodeInvalidRequest, "request.amount is missing or null")
	case !intake.Printable(r.Description, maxDescription):
		return reject(contract.CodeInvalidRequest, "request.description must be printable text of at most %d bytes", maxDescription)
	case !intake.Printable(r.PayeeName, intake.MaxName):
		return reject(contract.CodeInvalidRequest, "request.payeeName must be printable text of at most %d bytes", intake.MaxName)
	case !intake.Printable(r.BankCode, intake.MaxBankCode):
		return reject(contract.CodeInvalidRequest, "request.bankCode must be printable text of at most %d bytes", intake.MaxBankCode)
	}
	if r.Grant != "" {
		return r.checkOnlyAmount()
	}
	if err := intake.CheckIdentifier("payee.partyIdType", r.Payee.Type, "payee.partyIdentifier", r.Payee.ID).Err(); err != nil {
		// A flow usually has its payee from a caller, so this need not be a mistake of the model.
		return &RejectedError{Code: contract.CodeInvalidRequest, Reason: "request." + err.Error()}
	}
	return nil
}

// checkOnlyAmount rejects a request that seems to choose what its named grant does.
func (r Request) checkOnlyAmount() error {
	r.Name, r.Grant, r.Amount, r.Currency, r.Description, r.MaxFees, r.Wait = "", "", "", "", "", "", false
	if r != (Request{}) {
		return reject(contract.CodeInvalidRequest, "a named grant chooses both accounts: "+
			"remove request.payee, payeeName, bankCode, payer and leg")
	}
	return nil
}

// Content returns the terms that a repeat must have too, in a form that does not depend on how the amounts are written.
func (r Request) Content() []byte {
	r.Amount, r.MaxFees, r.Wait = plain(r.Amount), plain(r.MaxFees), false
	text, _ := json.Marshal(r) // It was decoded from JSON.
	return text
}

// hasOrdered reports whether a payment has the request's terms.
func (r Request) hasOrdered(started *payment.Payment) bool {
	return bytes.Equal(started.Terms.Key.BodyHash, intake.Hash(r.Content()))
}

// plain drops the trailing zeros of a decimal. Any other text stays as it is, and is rejected as an amount.
func plain(n json.Number) json.Number {
	const longest = 40
	if len(n) > longest || bytes.ContainsAny([]byte(n), "eE") {
		return n
	}
	value, ok := new(big.Rat).SetString(string(n))
	if !ok {
		return n
	}
	places, _ := value.FloatPrec()
	return json.Number(value.FloatString(places))
}

// amounts returns the payment's amount, and the most that its payer pays.
func (r Request) amounts(currency money.Currency) (amount, maxDebit money.Amount, err error) {
	if r.Currency != "" && r.Currency != string(currency) {
		return amount, maxDebit, malformed(contract.CodeCurrencyMismatch, "request.currency is %q, and must be %s", r.Currency, currency)
	}
	if amount, err = money.Parse(string(plain(r.Amount)), string(currency)); err != nil {
		return amount, maxDebit, reject(contract.CodeInvalidRequest, "request.amount: %v", err)
	}
	if r.MaxFees == "" || plain(r.MaxFees) == "0" {
		return amount, amount, nil
	}
	fees, err := money.Parse(string(plain(r.MaxFees)), string(currency))
	if err == nil {
		maxDebit, err = amount.Add(fees)
	}
	if err != nil {
		return amount, maxDebit, reject(contract.CodeInvalidRequest, "request.maxFees: %v", err)
	}
	return amount, maxDebit, nil
}

// Plan is a start that its authority allows. A refusal that is to be recorded comes with one too.
type Plan struct {
	// Payer has the account that pays, and its place.
	Payer       payment.Leg
	Amount      money.Amount
	Start       payment.Start
	Description string
	// Payee is the zero value unless a grant has chosen it. PayeeSystem has its account, if that is the tenant's own.
	Payee       contract.Party
	PayeeSystem string
	From, To    payment.Profile
	// PayeeAtAcceptance is set if an agreement has found the holder of its payee.
	PayeeAtAcceptance payment.Holder
}

// ID returns the id of a started payment. origin names the flow's run. No entrance derives an id in this namespace.
func ID(tenant, origin, name string) string {
	return journal.TransactionID(tenant, "flow.start", origin+"\x00"+name)
}

// FromLeg plans the start of a payment with an id from one of the parent's credits at a tenant. others are the draws that count against
// that leg.
func FromLeg(parent *payment.Payment, tenant string, r Request, id string, others []payment.Refund) (Plan, error) {
	if r.Leg == "" {
		r.Leg = payment.PayeeLeg
	}
	credit, rejection := payment.CreditToPassOn(parent, tenant, r.Leg)
	if rejection != nil {
		return Plan{}, (*RejectedError)(rejection)
	}
	if r.Payer != "" && r.Payer != credit.Account {
		return Plan{}, reject(contract.CodeNotAdmitted, "request.payer is not the account of the leg %s", credit.ID)
	}
	amount, maxDebit, err := r.amounts(credit.Amount.Currency)
	if err != nil {
		return Plan{}, err
	}
	wanted := lineage.Request{Kind: lineage.Start, ID: id, Leg: credit.ID, Amount: maxDebit}
	draw, rejection := lineage.Unread(parent, others).Plan(wanted, lineage.Policy{})
	if rejection != nil {
		return Plan{}, (*RejectedError)(rejection)
	}
	start := payment.Start{Name: r.Name, MaxDebit: maxDebit, Draw: draw, Depth: parent.Terms.NextDepth(), FromEscrow: credit.Escrow}
	return Plan{Payer: *credit, Amount: amount, Start: start}, nil
}
