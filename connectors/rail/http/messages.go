package http

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// capabilities is the contract's Capabilities.
type capabilities struct {
	Operations  []rail.Kind `json:"operations"`
	Idempotent  bool        `json:"idempotent"`
	PartyLookup bool        `json:"partyLookup"`
	Balance     bool        `json:"balance"`
	Statement   bool        `json:"statement"`
	Issuer      string      `json:"issuer"`
	NoQuery     bool        `json:"noQuery"`
	ChargeQuote bool        `json:"chargeQuote"`
	BankCodes   string      `json:"bankCodes"`
	Cancel      bool        `json:"cancel"`

	Requires map[rail.Kind][]rail.Field `json:"requires"`
	Rules    rail.Rules                 `json:"rules"`

	ResendWithinSeconds int32            `json:"resendWithinSeconds"`
	Submissions         *submissionRules `json:"submissions"`
	// submissions is the valid form of Submissions.
	submissions *rail.SubmissionRules
}

// order is the contract's Operation.
type order struct {
	Kind        rail.Kind       `json:"kind"`
	Party       contract.Party  `json:"party"`
	Amount      contract.Amount `json:"amount"`
	Deadline    string          `json:"deadline,omitempty"`
	CallbackURL string          `json:"callbackUrl,omitempty"`
	Alias       string          `json:"alias,omitempty"`
	Refunds     *original       `json:"refunds,omitempty"`

	ShortReference string                `json:"shortReference,omitempty"`
	Name           string                `json:"name,omitempty"`
	BankCode       string                `json:"bankCode,omitempty"`
	Description    string                `json:"description,omitempty"`
	Instruction    *contract.Instruction `json:"instruction,omitempty"`
}

// original is the contract's Original.
type original struct {
	Reference         string          `json:"reference,omitempty"`
	ProviderReference string          `json:"providerReference,omitempty"`
	Amount            contract.Amount `json:"amount"`
}

func wireAmount(a money.Amount) contract.Amount {
	return contract.Amount{Value: a.Decimal(), Currency: string(a.Currency)}
}

func orderOf(op rail.Operation) order {
	op.Party.FSP = "" // it is the tenant's name for the rail
	var refunds *original
	if op.Refunds != nil {
		refunds = &original{op.Refunds.Reference, op.Refunds.ProviderReference, wireAmount(op.Refunds.Amount)}
	}
	return order{
		Kind: op.Kind, Party: op.Party, Amount: wireAmount(op.Amount), Alias: op.Alias, Refunds: refunds,
		Deadline: op.Deadline.UTC().Format("2006-01-02T15:04:05.000Z"), CallbackURL: op.CallbackURL,
		Name: op.Name, BankCode: op.BankCode, Description: op.Description, Instruction: op.Instruction,
		ShortReference: rail.ShortReference(op.Reference),
	}
}

// outcome is the contract's Result, or its PartyResult.
type outcome struct {
	State             string          `json:"state"`
	Code              scalar.Text     `json:"code"`
	Reason            string          `json:"reason"`
	ProviderReference scalar.Text     `json:"providerReference"`
	Name              string          `json:"name"`
	Halted            bool            `json:"halted"`
	Busy              bool            `json:"busy"`
	Scope             rail.Scope      `json:"scope"`
	Charge            *reportedAmount `json:"charge"`
	Amount            *reportedAmount `json:"amount"`
	ReturnID          scalar.Text     `json:"returnId"`
	ReturnCode        scalar.Text     `json:"returnCode"`
	ReturnedAmount    *reportedAmount `json:"returnedAmount"`
	RedirectURL       string          `json:"redirectUrl"`
	OTPRequired       bool            `json:"otpRequired"`
	PayerMessage      string          `json:"payerMessage"`
	ExpectedBy        scalar.Text     `json:"expectedBy"`
}

// decimal is the contract's Amount in a response, where it may be zero.
type decimal struct {
	Amount   json.Number `json:"amount"`
	Currency string      `json:"currency"`
}

// reportedAmount is an amount in a result. It decodes from any JSON, so that an invalid one does not hide the rest of the result.
type reportedAmount struct{ decimal }

// UnmarshalJSON implements json.Unmarshaler.
func (a *reportedAmount) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, &a.decimal) != nil {
		a.decimal = decimal{} // Its parse fails.
	}
	return nil
}

var states = map[string]rail.State{
	"done": rail.Done, "rejected": rail.Rejected, "pending": rail.Pending,
	"none": rail.None, "notSent": rail.NotSent, "mismatch": rail.Mismatch, "returned": rail.Returned,
}

var scopes = []rail.Scope{rail.ScopeOperation, rail.ScopeAmount, rail.ScopeKind, rail.ScopePlace}

func (o outcome) resultOf(op rail.Operation) rail.Result { return o.push().ResultFor(op) }

// push returns all that an outcome says without its operation.
func (o outcome) push() rail.Push {
	push := rail.Push{Result: o.result()}
	if o.Amount != nil {
		moved, _ := o.Amount.parse() // an invalid one is a mismatch
		push.Amount = &moved
	}
	if push.Result.State != rail.Returned {
		return push
	}
	push.Result.Reason, push.Result.Return = "", &rail.Return{ID: string(o.ReturnID), Reason: o.Reason, Code: string(o.ReturnCode)}
	// An adapter that gives only amount may mean what came back, so the operation's own is the last choice.
	reported := cmp.Or(o.ReturnedAmount, o.Amount)
	push.ReturnedInFull = reported == nil
	if reported != nil {
		push.Result.Return.Amount, _ = reported.parse() // an invalid one goes to an operator
	}
	return push
}

// pushMessage is the contract's Push.
type pushMessage struct {
	Reference string `json:"reference"`
	outcome
}

// ReadPush decodes and validates the contract's Push.
func ReadPush(body []byte) (rail.Push, error) {
	var message pushMessage
	if err := json.Unmarshal(body, &message); err != nil {
		return rail.Push{}, fmt.Errorf("the body is not a result in JSON: %w", err)
	}
	return message.parse()
}

func (message pushMessage) parse() (rail.Push, error) {
	push := rail.Push{Result: rail.Result{ProviderReference: string(message.ProviderReference)}}
	if message.State != "" {
		push = message.push()
		if push.Result.State == rail.Unknown {
			return rail.Push{}, errors.New(push.Result.Reason)
		}
	}
	push.Reference = message.Reference
	return push, push.Validate()
}

func (o outcome) action() rail.Action {
	switch {
	case o.RedirectURL != "":
		return rail.Action{Type: rail.ActionRedirect, URL: o.RedirectURL, Message: o.PayerMessage}
	case o.OTPRequired:
		return rail.Action{Type: rail.ActionOTP, Message: o.PayerMessage}
	}
	return rail.Action{}
}

func (o outcome) result() rail.Result {
	state, listed := states[o.State]
	if !listed {
		return rail.Result{Reason: fmt.Sprintf("the adapter returned the state %.32q, which the contract does not list", o.State)}
	}
	result := rail.Result{State: state, Code: contract.Code(o.Code), Reason: o.Reason, ProviderReference: string(o.ProviderReference)}
	result.Halted, result.Busy = o.Halted, o.Busy
	if state == rail.Pending {
		result.Action = o.action()
	}
	if state == rail.Pending && o.ExpectedBy != "" {
		var err error
		if result.ExpectedBy, err = time.Parse(time.RFC3339, string(o.ExpectedBy)); err != nil {
			return rail.Result{Reason: "the adapter returned an expectedBy that is not a time such as 2030-01-31T09:00:00+03:00"}
		}
	}
	if slices.Contains(scopes, o.Scope) {
		result.Scope = o.Scope
	}
	if state != rail.Done && state != rail.Returned {
		return result
	}
	var err error
	if result.Charge, err = o.charge(); err != nil { // A charge is posted to no account, so it holds up no outcome.
		result.Reason = err.Error()
	}
	return result
}

// charge returns the zero value if the outcome has no valid charge.
func (o outcome) charge() (money.Amount, error) {
	if o.Charge == nil {
		return money.Amount{}, nil
	}
	charge, err := o.Charge.parse()
	if err != nil || charge.Minor < 0 {
		const text = "the charge %.32q is left out, because it is not zero or more whole minor units of %.8q"
		return money.Amount{}, fmt.Errorf(text, o.Charge.Amount, o.Charge.Currency)
	}
	return charge, nil
}
