package payment

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Terms say who pays whom how much. They are the first entry of the journal, and only [Due] changes any. The JSON names of the first
// block are those of the flow's variables.
type Terms struct {
	TransactionID string          `json:"transactionId"`
	Tenant        string          `json:"tenantId,omitempty"`      // the payer's, or the one that collects; empty for an incoming payment
	PayeeTenant   string          `json:"payeeTenantId,omitempty"` // empty for a payout
	Payer         contract.Party  `json:"payer,omitzero"`
	Payee         contract.Party  `json:"payee,omitzero"`
	Amount        contract.Amount `json:"amount"`
	CorrelationID string          `json:"clientCorrelationId,omitempty"`
	RefundOf      string          `json:"refundOf,omitempty"`

	// Rules is the version of the rules by which the journal is folded.
	Rules RulesVersion `json:"rules,omitempty"`
	// PayerRail and PayeeRail name the rail of a party that is outside the hub. At most one of them is set.
	PayerRail string `json:"payerRail,omitempty"`
	PayeeRail string `json:"payeeRail,omitempty"`
	// Received is the rail's reference of money that arrived before the payment started.
	Received string `json:"received,omitempty"`
	// PaidOut is the rail's reference of money that it took back before the payment started.
	PaidOut string `json:"paidOut,omitempty"`
	// Legs replace the two legs that the parties and the amount give. A refund has the reversed legs of its original.
	Legs []Leg `json:"legs,omitempty"`
	// Refund is what a refund has reserved of its original.
	Refund *Refund `json:"refund,omitempty"`
	// Key lets a payment that a restore has lost be recreated as its caller knows it.
	Key Key `json:"key,omitzero"`
	Controls
	Instruction
	Settings
}

// Settings are what the hub adds to the terms when the payment starts.
type Settings struct {
	Checks
	// Fence repeats Rules in the stored entry, and is zero after the fold. The release of data format 3 ignores Rules, but takes this
	// number for the boolean "hooks" and fails. An executor that was not upgraded therefore stops, and never pays by the wrong rules.
	Fence RulesVersion `json:"HOOKS,omitempty"`
	// TimeoutMillis is the deadline of a lookup or an operation; 0 means DefaultTimeout.
	TimeoutMillis int64 `json:"timeoutMillis,omitempty"`
	// FeeAccount and Rounding are the owner's rules for a fee that the flow adds.
	FeeAccount string         `json:"feeAccount,omitempty"`
	Rounding   money.Rounding `json:"rounding,omitempty"`
	// QuotedFee is the fee of the payee's hook in the quote that the hub gave to a scheme. It is empty if the hub gave no quote.
	QuotedFee string `json:"quotedFee,omitempty"`
	// Promised is what the payee gets after all fees according to that quote; the zero value if the quote omits it.
	Promised money.Amount `json:"promised,omitzero"`
	// MaxFees bounds the sum of the fees; only a payment of an earlier release may have no bound.
	MaxFees money.Amount `json:"maxFees,omitzero"`
	// Conversion is set if the payer's account has another currency than the amount.
	Conversion Conversion `json:"conversion,omitzero"`
	// PayerSystem and PayeeSystem are set for a party at a further account system of its tenant.
	PayerSystem string `json:"payerSystem,omitempty"`
	PayeeSystem string `json:"payeeSystem,omitempty"`
	// MaxRepeats is how often the flow of a collection may try it again.
	MaxRepeats int `json:"maxRepeats,omitempty"`
	// CallbackToken is the secret part of the address at which a rail reports news about this payment.
	CallbackToken string `json:"callbackToken,omitempty"`
	// OriginalTimes are set by a recovery, and for the transfer of a request. The fold moves them to the [History], so that no copy of
	// the terms inherits them.
	OriginalTimes OriginalTimes `json:"originalTimes,omitzero"`
}

// Checks say which hooks are bound, and what a flow may add.
type Checks struct {
	// Hooks is true if the payment must pass screening or fee hooks before money moves.
	Hooks bool `json:"hooks,omitempty"`
	// FeeHooks is true if one of those hooks can add a fee.
	FeeHooks bool `json:"feeHooks,omitempty"`
	// Screenings are the screening hooks among them, which also see the customers that the flow adds.
	Screenings []contract.HookCall `json:"screenings,omitempty"`
	// Products has the bindings of the screening and fees hooks in the order in which they run, and then those of the committed hooks.
	// It is empty if the hooks were bound before data format 9.
	Products []contract.HookCall `json:"products,omitempty"`
	// Strict is false only in a payment of an earlier release. RateBands are the owner's, for an exchange out of the payment's currency.
	Strict    bool             `json:"strict,omitempty"`
	RateBands []money.RateBand `json:"rateBands,omitempty"`
}

// Key is the idempotency key of a payment, with the hash of its request. Tenant and ID are empty if they are the payment's own.
type Key struct {
	Tenant   string `json:"tenant,omitempty"`
	API      string `json:"api"`
	ID       string `json:"id,omitempty"`
	BodyHash []byte `json:"bodyHash,omitempty"`
}

// CallbackToken writes a random text in hexadecimal, because M-PESA rejects an address that happens to contain a word such as SQL.
func CallbackToken(random string) string { return hex.EncodeToString([]byte(random)) }

// DefaultTimeout is the deadline of a lookup or an operation if the tenant sets none.
const DefaultTimeout = 30 * time.Second

// Owner is the tenant under which the payment is kept.
func (t Terms) Owner() string { return cmp.Or(t.Tenant, t.PayeeTenant) }

// IsRefund reports whether the payment gives back the money of another one, at this hub or by a scheme's REFUND transfer.
func (t Terms) IsRefund() bool { return t.RefundOf != "" || t.Evidence.RefundedTransfer != "" }

// Timeout is how long a lookup or an operation may take.
func (t Terms) Timeout() time.Duration {
	return cmp.Or(time.Duration(t.TimeoutMillis)*time.Millisecond, DefaultTimeout)
}

// Validate returns an error if no payment can be made on these terms.
func (t Terms) Validate() error {
	_, err := t.firstLegs()
	return err
}

// firstLegs returns the legs that the payment starts with.
func (t Terms) firstLegs() ([]Leg, error) {
	if t.TransactionID == "" {
		return nil, errors.New("the payment has no id")
	}
	if len(t.Legs) > 0 {
		return append([]Leg(nil), t.Legs...), validateLegs(t.Legs)
	}
	amount, err := money.Parse(t.Amount.Value, t.Amount.Currency)
	if err != nil {
		return nil, fmt.Errorf("amount: %w", err)
	}
	legs := []Leg{
		{ID: PayerLeg, Side: Debit, Role: RolePayer, Amount: amount, Place: t.PayerPlace(), Party: t.Payer},
		{ID: PayeeLeg, Side: Credit, Role: RolePayee, Amount: amount, Place: t.PayeePlace(), Party: t.Payee},
	}
	return legs, validateLegs(legs)
}

// PayerPlace returns where the payer's money comes from.
func (t Terms) PayerPlace() Place { return t.place(t.Tenant, t.PayerRail, t.PayerSystem) }

// PayeePlace returns where the payee is paid.
func (t Terms) PayeePlace() Place { return t.place(t.PayeeTenant, t.PayeeRail, t.PayeeSystem) }

func (t Terms) place(tenant, rail, system string) Place {
	if rail != "" {
		return Place{Tenant: t.Owner(), Rail: rail}
	}
	return Place{Tenant: tenant, System: system}
}

// Targets names what the payment's jobs call: both places for the lookups, then the payer's, then the payee's. Each has a bulkhead.
func (t Terms) Targets() []string {
	payer, payee := t.PayerPlace().String(), t.PayeePlace().String()
	return []string{payer + " to " + payee, payer, payee}
}
