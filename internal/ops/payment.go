package ops

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// factNames are the root variables that matter for a payment or a request for one.
var factNames = []string{
	contract.VarTransactionID, contract.VarTenant, contract.VarPayeeTenant, contract.VarPayer, contract.VarPayee, contract.VarAmount,
	contract.VarPayerLookup, contract.VarPayeeLookup, contract.VarQuote, contract.VarHold, contract.VarCredit, contract.VarBook,
	contract.VarRelease, contract.VarHookFee, contract.VarConsentTime, contract.VarConsent, contract.VarTransfer, contract.VarOriginal,
	contract.VarRefundCheck, contract.VarQuoteID, contract.VarCheck, contract.VarState, contract.VarAccount, contract.VarIncomingTransferID,
	"clientRefId", "clientCorrelationId", "initiator", "initiatorType", "scenario", "authType", "note", "batchId", contract.VarBatchRow, "X-Registering-Institution-ID",
	"X-Request-Id", "traceparent",
}

// IsAboutPayment reports whether a process is one step of a payment. Its instances have the payment's id, and must not be listed as payments.
func IsAboutPayment(process string) bool {
	switch process {
	case contract.LateCredit, contract.FeeCredit, contract.PaymentSettlement, contract.PaymentChecks,
		"mojaloop-exchange-rate", "mojaloop-exchange-reserve", "mojaloop-payment-followed":
		return true
	}
	return false
}

// Fact is what a payment keeps of a root variable; nothing of one that does not matter for it. Of the request by which a scheme brings a
// transfer that is its name and amount: the rest is long, and other requests are no payments.
func Fact(name string, value json.RawMessage) (fact json.RawMessage, matters bool) {
	if name != contract.VarBody {
		return value, slices.Contains(factNames, name)
	}
	var transfer struct {
		ID     string          `json:"transferId"`
		Amount contract.Amount `json:"amount"`
	}
	if json.Unmarshal(value, &transfer) != nil || transfer.ID == "" {
		return nil, false
	}
	fact, err := json.Marshal(transfer)
	return fact, err == nil
}

// facts are the variables that say what a payment is. One of another shape than the contract's leaves its field empty: lists
// show what they can.
type facts struct {
	TransactionID string                     `json:"transactionId"`
	Tenant        string                     `json:"tenantId"`
	PayeeTenant   string                     `json:"payeeTenantId"`
	Payer         contract.Party             `json:"payer"`
	Payee         contract.Party             `json:"payee"`
	Amount        contract.Amount            `json:"amount"`
	PayerLookup   foundParty                 `json:"payerLookup"`
	PayeeLookup   foundParty                 `json:"payeeLookup"`
	Quote         contract.QuoteResult       `json:"quote"`
	Movements     movedMoney                 `json:"-"`
	Refund        contract.RefundCheckResult `json:"refundCheck"`
	QuoteID       string                     `json:"quoteId"`
	Original      string                     `json:"originalTransactionId"`
	Account       string                     `json:"account"`            // the payee's, of a transfer that a scheme brought
	Incoming      string                     `json:"incomingTransferId"` // what the keys derive from, where that is not the transaction
	Labels        labels                     `json:"-"`
	HookFee       contract.HookFee           `json:"hookFee"`
	journalFacts
	// Payment is set for a payment with legs. The other fields are then derived from it.
	Payment *payment.Payment `json:"$payment"`
}

// journalFacts are those that no variable has.
type journalFacts struct {
	References map[string]string      `json:"$references"`
	OwnPayout  bool                   `json:"$ownPayout"`
	Imported   *payment.OriginalTimes `json:"$imported"`
}

// foundParty is what a look-up answered: at the ledger here an account, over a scheme an institution.
type foundParty struct {
	Account string `json:"account"`
	FSP     string `json:"fspId"`
	Name    string `json:"name"`
}

// movedMoney is what ledgers answered.
type movedMoney struct {
	Hold    contract.Result `json:"hold"`
	Credit  contract.Result `json:"credit"`
	Book    contract.Result `json:"book"`
	Release contract.Result `json:"release"`
}

// labels are texts that came with a payment and that nothing is decided from.
type labels struct {
	ClientRef     string `json:"clientRefId,omitempty"`
	CorrelationID string `json:"clientCorrelationId,omitempty"`
	Initiator     string `json:"initiator,omitempty"`
	InitiatorType string `json:"initiatorType,omitempty"`
	Scenario      string `json:"scenario,omitempty"`
	AuthType      string `json:"authType,omitempty"`
	Note          string `json:"note,omitempty"`
	BatchID       string `json:"batchId,omitempty"`
	BatchRow      int    `json:"batchRow,omitempty"`
	Institution   string `json:"X-Registering-Institution-ID,omitempty"`
	RequestedBy   string `json:"$requestedBy,omitempty"`
	Collection    bool   `json:"$collection,omitempty"`
	RequestID     string `json:"X-Request-Id,omitempty"`
	TraceParent   string `json:"traceparent,omitempty"`
}

// traceID returns the second field of the traceparent.
func (l labels) traceID() string {
	_, rest, _ := strings.Cut(l.TraceParent, "-")
	id, _, _ := strings.Cut(rest, "-")
	return id
}

// readFacts reads the facts of a payment, a JSON object.
func readFacts(text []byte) (f facts) {
	if len(text) == 0 {
		return f
	}
	if bytes.HasPrefix(text, []byte(packedFactsPrefix)) {
		return readPackedFacts(string(text))
	}
	if bytes.HasPrefix(text, []byte(legFactsPrefix)) {
		stored, _ := fastjson.Decode[legFacts](text) // as lenient as readLenient
		if stored.Payment != nil {
			return factsOf(stored.Payment, stored.labels)
		}
	}
	f.read(text)
	if f.TransactionID == "" {
		known := map[string]json.RawMessage{}
		readLenient(text, &known)
		contract.NameIncoming(known)
		if named, err := json.Marshal(known); err == nil {
			f = facts{Movements: f.Movements, Labels: f.Labels}
			readLenient(named, &f)
		}
	}
	return f
}

// read fills all parts of the facts in one pass.
func (f *facts) read(text []byte) {
	readLenient(text, &struct {
		*facts
		*movedMoney
		*labels
	}{f, &f.Movements, &f.Labels})
}

// readLenient fills the fields of a struct from an object. When a member has another shape than its field, the others are read
// all the same (encoding/json goes on after such an error).
func readLenient(text []byte, into any) { _ = json.Unmarshal(text, into) }

// The kinds of rows in the table of payments.
const (
	kindTransfer = "TRANSFER"
	kindRequest  = "REQUEST" // a request to pay, or a refund: the transfer that follows from it is a payment of its own
)

// kindOf tells what an instance with these root variables is: none without a transaction id, or with an empty amount, as when a
// party is registered. What a scheme names in its own way is given the names of payments.
func kindOf(known map[string]json.RawMessage) string {
	if known[contract.VarTransactionID] == nil {
		contract.NameIncoming(known)
	}
	switch {
	case known[contract.VarTransactionID] == nil, amountless(known[contract.VarAmount]):
		return ""
	case known[contract.VarConsentTime] != nil, known[contract.VarOriginal] != nil:
		return kindRequest
	}
	return kindTransfer
}

// amountless tells whether an amount is there and empty, as with the registration of a party.
func amountless(text json.RawMessage) bool {
	var amount contract.Amount
	return string(text) != "null" && json.Unmarshal(text, &amount) == nil && amount == contract.Amount{}
}

// factSteps is set if the instance has had a money task.
const factSteps = "$steps"

// payerFSP and payeeFSP name the institutions: as the scheme says, or the caller, or else the tenant.
func (f *facts) payerFSP() string { return firstOf(f.PayerLookup.FSP, f.Payer.FSP, f.Tenant) }
func (f *facts) payeeFSP() string { return firstOf(f.PayeeLookup.FSP, f.Payee.FSP, f.PayeeTenant) }

func firstOf(texts ...string) string {
	for _, text := range texts {
		if text != "" {
			return text
		}
	}
	return ""
}

// names is everything that a payment can be found by.
func (f *facts) names() []string {
	m := &f.Movements
	all := []string{
		f.TransactionID, f.Labels.ClientRef, f.Labels.CorrelationID, f.Payer.ID, f.Payee.ID, f.QuoteID,
		f.Original, f.Labels.BatchID, m.Hold.Reference, m.Credit.Reference, m.Book.Reference, m.Release.Reference,
		f.Labels.traceID(), lowerASCII(f.Labels.RequestID), // A name with capitals would be in a second index.
	}
	if !isCompact(f.Payment) { // Only earlier releases look for this name, and not in the index payments_amount.
		all = append(all, plainAmount(f.Amount.Value))
	}
	all = slices.AppendSeq(all, maps.Values(f.References))
	all = slices.Concat(all, providerReferences(f.Payment), legTenantNames(f.Payment), holderNames(f.PayerLookup.Name, f.PayeeLookup.Name))
	all = slices.Concat(all, printedNames(f.Payment), drawnNames(f.Payment), f.collectionNames())
	slices.Sort(all)
	all = slices.Compact(all)
	all = slices.DeleteFunc(all, func(name string) bool {
		// Keys that begin with the transaction's id are found by that.
		return name == "" || len(name) > longestName || f.TransactionID != "" && strings.HasPrefix(name, f.TransactionID+":")
	})
	return f.withCustomers(all)
}

// longestName is the longest text in bytes that a payment is found by: an index has no room for longer ones.
const longestName = 200

// details returns what every kind of row shows beside its head line.
func (f *facts) details() TransferDetails {
	d := TransferDetails{
		Payer:   TransferParty{Type: f.Payer.Type, ID: f.Payer.ID, FSP: f.payerFSP(), Account: f.PayerLookup.Account},
		Payee:   TransferParty{Type: f.Payee.Type, ID: f.Payee.ID, FSP: f.payeeFSP(), Account: firstOf(f.PayeeLookup.Account, f.Account), Fee: f.Quote.Fee.Value, FeeCurrency: f.Quote.Fee.Currency},
		QuoteID: f.QuoteID, Original: f.Original, Initiator: f.Labels.Initiator, InitiatorType: f.Labels.InitiatorType, Scenario: f.Labels.Scenario,
		AuthType: f.Labels.AuthType, Note: f.Labels.Note, BatchID: f.Labels.BatchID, BatchRow: f.Labels.BatchRow, Institution: f.Labels.Institution,
	}
	d.RequestID, d.TraceID = f.Labels.RequestID, f.Labels.traceID()
	return d
}

// partyText names a party on one line.
func partyText(p contract.Party) string {
	if p.Type == "" {
		return p.ID
	}
	return p.Type + ":" + p.ID
}

// plainAmount is an amount without the zeros at its end: 10.50 and 10.5 are found as the same.
func plainAmount(decimal string) string {
	if strings.Contains(decimal, ".") {
		return strings.TrimRight(strings.TrimRight(decimal, "0"), ".")
	}
	return decimal
}

// amountDigits is how many digits before the point an amount has when it is written to be sorted.
const amountDigits = 20

// sortedAmount writes an amount so that texts stand in the order of amounts; empty for what is none.
func sortedAmount(decimal string) string {
	whole, fraction, _ := strings.Cut(plainAmount(decimal), ".")
	if whole == "" || len(whole) > amountDigits || len(fraction) > longestName || strings.Trim(whole+fraction, "0123456789") != "" {
		return ""
	}
	text := strings.Repeat("0", amountDigits-len(whole)) + whole
	if fraction != "" {
		text += "." + fraction
	}
	return text
}
