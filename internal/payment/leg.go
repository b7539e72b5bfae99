package payment

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Leg is one debit or credit of a payment.
type Leg struct {
	ID     string       `json:"id"`
	Side   Side         `json:"side"`
	Role   Role         `json:"role"`
	Amount money.Amount `json:"amount"`
	Place
	// Party is whose money it is. Account is given with the leg, or found by a lookup of Party. A leg on a rail has no account.
	Party   contract.Party `json:"party,omitzero"`
	Account string         `json:"account,omitempty"`
	Name    string         `json:"name,omitempty"`
	// Bearer says who pays a fee.
	Bearer Bearer `json:"bearer,omitempty"`
	// Quoted is what the place expects to charge by itself for this leg.
	Quoted money.Amount `json:"quoted,omitzero"`
	// RailCharge is what a rail expects to take from the tenant's float for this leg. No customer pays it, unless a fee passes it on.
	RailCharge money.Amount `json:"railCharge,omitzero"`
	// Markup is the part of Amount that a rail's quote has added. It is negative for a commission.
	Markup money.Amount `json:"markup,omitzero"`
	// Institution is where a party on a scheme has its account.
	Institution string `json:"institution,omitempty"`
	// Route is how the place's adapter has chosen to execute the leg. Only that adapter reads it. It may name the account, so its key is
	// one that exports mask.
	Route string `json:"routeWithAccountNumber,omitempty"`
	// Checked is true once the place has accepted the account and the amount in a lookup.
	Checked bool `json:"checked,omitempty"`
	// Screened is the [Fingerprint] with which the screening hooks have allowed a credit.
	Screened string `json:"screened,omitempty"`
	Diversion
	AccountKind
	Provenance
	// Returns is set in a refund to a payer on a rail.
	Returns Receipt `json:"returns,omitzero"`
}

// AccountKind says how a leg is executed if its account is a loan, or holds money in escrow.
type AccountKind struct {
	// Escrow is true if the account is one that its tenant has declared for escrow. It has the money of many payments.
	Escrow bool `json:"escrow,omitempty"`
	// Disbursement is true for a payer that is a loan, and for the credit that would give a returned payout back to that loan.
	Disbursement bool `json:"disbursement,omitempty"`
	// Reverses is the reference of another payment's credit, if this debit is made by reversing that posting.
	Reverses string `json:"reverses,omitempty"`
}

// Diversion says where a leg was before it went to suspense or became a receivable.
type Diversion struct {
	// DivertedFrom is the further account system that it was at.
	DivertedFrom string `json:"divertedFrom,omitempty"`
	// Debtor is the account that owes a receivable, if one does. Its key is one that exports mask.
	Debtor string `json:"debtorAccountNumber,omitempty"`
	// IsOwedByFees is true if that account is the tenant's own one for fees, which the day's journal keeps apart from its customers'.
	IsOwedByFees bool `json:"owedByFees,omitempty"`
}

// findLeg returns the leg with an id; nil if there is none.
func findLeg(legs []Leg, id string) *Leg {
	for i := range legs {
		if legs[i].ID == id {
			return &legs[i]
		}
	}
	return nil
}

// Place is an account system of a tenant, or one of its rails.
type Place struct {
	Tenant string `json:"tenant"`
	Rail   string `json:"rail,omitempty"`
	// System is the id of a further account system. It is empty for the tenant's default one, and on a rail.
	System string `json:"system,omitempty"`
}

// OnRail reports whether the place is outside the hub's tenants.
func (p Place) OnRail() bool { return p.Rail != "" }

// String names the place in messages and metrics.
func (p Place) String() string {
	if name := cmp.Or(p.Rail, p.System); name != "" {
		return p.Tenant + "/" + name
	}
	return p.Tenant
}

// The ids of the two legs that every payment has. The payee's leg decides whether the payment completes or is unwound.
const (
	PayerLeg = "payer"
	PayeeLeg = "payee"
)

// Side says whether a leg takes money or gives it.
type Side string

// The sides.
const (
	Debit  Side = "debit"
	Credit Side = "credit"
)

// Role says what a leg is for.
type Role string

// The roles.
const (
	RolePayer    Role = "payer"
	RolePayee    Role = "payee"
	RoleFee      Role = "fee"
	RoleSplit    Role = "split"
	RoleExchange Role = "exchange" // a position account of a currency exchange
	RoleSuspense Role = "suspense" // a credit that its own account could not take, or the debit that takes that money out again
	RoleCharge   Role = "charge"   // taken by a place itself; see [Payment.Statement]

	// These are accounts of the day's journal.
	RoleReceivable Role = "receivable" // a debit that no account has paid, or the credit that recovers it
	RoleWriteOff   Role = "write-off"
	RoleByHand     Role = "by-hand"  // a debit that staff have posted in an account system which takes none from the hub
	RolePosition   Role = "position" // of a rail that has reported money which never came
)

// Bearer says who pays a fee.
type Bearer string

// The bearers.
const (
	PayerBears Bearer = "PAYER" // the fee is added to the payer's debit
	PayeeBears Bearer = "PAYEE" // the fee is taken from the payee's credit
)

// maxLegs bounds the size of a journal, which every job carries.
const maxLegs = 100

// legID has neither a colon nor a dash, which separate the parts of a reference.
var legID = regexp.MustCompile(`^[a-z][a-z0-9]{0,15}$`)

// validateLegs holds the invariant of balance, and the shape that admission relies on.
func validateLegs(legs []Leg) error {
	if len(legs) > maxLegs {
		return fmt.Errorf("a payment has at most %d legs", maxLegs)
	}
	sums := map[money.Currency]money.Amount{}
	sides := map[string]Side{}
	rails := 0
	for _, l := range legs {
		if err := l.validate(); err != nil {
			return fmt.Errorf("leg %q: %w", l.ID, err)
		}
		if _, twice := sides[l.ID]; twice {
			return fmt.Errorf("leg %q occurs twice", l.ID)
		}
		sides[l.ID] = l.Side
		if l.OnRail() {
			rails++
		}
		sum, err := money.Amount{Minor: sums[l.Amount.Currency].Minor, Currency: l.Amount.Currency}.Add(l.signed())
		if err != nil {
			return fmt.Errorf("leg %q: %w", l.ID, err)
		}
		sums[l.Amount.Currency] = sum
	}
	if sides[PayerLeg] != Debit || sides[PayeeLeg] != Credit {
		return errors.New("a payment needs the debit leg payer and the credit leg payee")
	}
	if rails > 1 {
		return errors.New("the payer and the payee cannot both be on a rail")
	}
	for _, l := range legs {
		if sum := sums[l.Amount.Currency]; sum.Minor != 0 {
			return fmt.Errorf("the credits differ from the debits by %s", sum)
		}
	}
	return nil
}

func (l Leg) validate() error {
	switch {
	case l.ID != PayerLeg && l.ID != PayeeLeg && !legID.MatchString(l.ID):
		return errors.New("an id has 1 to 16 lower-case letters and digits, and starts with a letter")
	case l.Side != Debit && l.Side != Credit:
		return errors.New("its side is neither debit nor credit")
	case !l.Amount.IsPositive():
		return fmt.Errorf("its amount would be %s, and must be more than zero", l.Amount)
	case l.Tenant == "":
		return errors.New("it has no tenant")
	case l.Account == "" && l.Party.ID == "":
		return errors.New("it has neither an account nor a party")
	case l.OnRail() && l.ID != PayerLeg && l.ID != PayeeLeg:
		return errors.New("only the payer or the payee can be on a rail")
	}
	return nil
}

func (l Leg) signed() money.Amount {
	if l.Side == Debit {
		return l.Amount.Neg()
	}
	return l.Amount
}

// firstKind is the operation that begins to execute the leg.
func (l Leg) firstKind() Kind {
	switch {
	case l.Side == Debit && l.OnRail():
		return Collect
	case l.Side == Debit && l.Reverses != "":
		return Reverse
	case l.Side == Debit:
		return Hold
	case l.OnRail():
		return Payout
	}
	return Post
}
