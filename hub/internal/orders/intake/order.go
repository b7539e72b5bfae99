package intake

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Envelope is what an entrance knows of a request besides what it orders.
type Envelope struct {
	Tenant tenant.Tenant
	// Accounts are those that the caller is limited to, as in public.Viewer. Empty is no limit.
	Accounts  []string
	CreatedBy string
	Entrance  contract.Entrance
	// Key is the caller's idempotency key, and Content is the request in the entrance's canonical form. An order's amount
	// is at /amount or /amount/amount of that JSON.
	Key     string
	Content []byte
	// CallbackURL is called when the payment ends. It may be empty.
	CallbackURL string
	// Batch, Registrar and Program are the caller's labels for a government's payments.
	Batch, Registrar, Program string
	Trace                     trace.Context
	// RequestID is the X-Request-Id of the response, by which staff find the payment.
	RequestID string
	// Rejection is the entrance's own reason to reject the request, or nil. It is returned as it is, unless the request is a repeat.
	Rejection error
}

// Hash tells the requests under one key apart. The values that later releases added count only if they are present.
func (e Envelope) Hash(institution string, more ...string) []byte {
	later := slices.DeleteFunc(append([]string{e.CallbackURL, e.Program}, more...), func(value string) bool { return value == "" })
	return Hash(e.Content, append([]string{institution, e.Batch, e.Registrar}, later...)...)
}

// Order is a caller's order of a transfer, a collection or a request to pay.
type Order struct {
	Envelope
	// Kind is KindTransfer, which routing may turn into a payout, KindCollection or KindRequest.
	Kind payment.InstructionKind
	// API is the namespace of the key. SharedKey is true if the key must also be unused in the namespaces of the other kinds.
	API       string
	SharedKey bool

	Payer, Payee contract.Party
	Amount       contract.Amount
	// PayerCurrency is that of the payer's account, if the amount has to be bought with it.
	PayerCurrency string
	// Via is the payee's rail or institution if it is named apart from the payee, or the rail or scheme of a collection.
	Via string
	// RoutedRail is the result of [CollectionRail]. It takes the place of a default in Via, which stays part of the request's hash.
	RoutedRail string
	// Confirm makes the payment stop after its quote until the caller consents.
	Confirm bool
	// StartBy is the time from which the order is rejected; zero is never.
	StartBy time.Time
	// Authentication is OTP if the payer of a request to pay consents by a one-time password.
	Authentication string

	Instruction payment.Instruction
	Details     Details
	Channel     Channel

	payeeAtAcceptance payment.Holder
}

// Details are the parts of an order that a Mojaloop scheme carries beyond the instruction. They are stored in the terms.
type Details struct {
	AmountType      string                 `json:"amountType,omitempty"`
	TransactionType fspiop.TransactionType `json:"transactionType,omitzero"`
	Note            string                 `json:"note,omitempty"`
	GeoCode         fspiop.GeoCode         `json:"geoCode,omitzero"`
	ExtensionList   fspiop.ExtensionList   `json:"extensionList,omitzero"`
	Payer           merchant               `json:"payer,omitzero"`
	Payee           merchant               `json:"payee,omitzero"`
}

type merchant struct {
	Code string `json:"merchantClassificationCode,omitempty"`
}

// DetailsOf returns the details of an order that has nothing but its instruction.
func DetailsOf(in payment.Instruction) Details {
	d := Details{Note: in.Description}
	for _, key := range slices.Sorted(maps.Keys(in.Attributes)) {
		d.ExtensionList.Extension = append(d.ExtensionList.Extension, fspiop.Extension{Key: key, Value: in.Attributes[key]})
	}
	return d
}

// named returns the other institution or rail as the caller has named it. It is part of the request's hash.
func (o Order) named() string {
	switch {
	case o.API == journal.APIGSMADeposit:
		return o.Tenant.ID
	case o.Kind == payment.KindRequest:
		return o.Payer.FSP
	}
	return cmp.Or(o.Via, o.Payee.FSP)
}

// dial gives a phone number of the order its international form, or sets the order's rejection. The hash keeps the caller's spelling.
func (o *Order) dial(party *contract.Party, field Field) {
	if !MSISDN.MatchString(party.ID) {
		return
	}
	var err error
	if *party, err = o.Tenant.Dial(*party); err != nil && o.Rejection == nil {
		o.Rejection = invalid(Malformed, field, "%v", err)
	}
}

// collectsOn returns the rail or the scheme of a collection.
func (o Order) collectsOn() string { return cmp.Or(o.RoutedRail, o.Via) }

// hash is that of the order's request, if it goes to an institution.
func (o Order) hash(institution string) []byte {
	if o.Channel.GSMA == nil {
		return o.Hash(institution)
	}
	return o.Hash(institution, o.Channel.GSMA.AMSName)
}

func (o Order) converts() bool { return o.PayerCurrency != "" && o.PayerCurrency != o.Amount.Currency }

// terms returns those of the order before routing. [Prepare] adds the tenant's settings.
func (o Order) terms(id string) payment.Terms {
	t := payment.Terms{
		TransactionID: id, Tenant: o.Tenant.ID, Payer: o.Payer, Payee: o.Payee, Amount: o.Amount, CorrelationID: o.Key,
		Instruction: o.Instruction,
	}
	t.CreatedBy, t.Entrance, t.PayeeAtAcceptance = o.CreatedBy, o.Entrance, o.payeeAtAcceptance
	if o.Confirm {
		t.ConfirmMillis = cmp.Or(o.Tenant.Times.ConsentTime, defaultAgreeTime).Milliseconds()
	}
	return t
}
