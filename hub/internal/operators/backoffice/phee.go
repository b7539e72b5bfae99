package backoffice

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
)

// headersTenant name the institution that a caller in the form of Payment Hub EE speaks for, in both of its spellings.
var headersTenant = []string{"Platform-TenantId", "X-Platform-TenantId"}

// pheePage is a page as Payment Hub EE's operations-app gives it.
type pheePage[T any] struct {
	Content       []T   `json:"content"`
	Elements      int64 `json:"totalElements"` // counted up to 10,000
	Pages         int64 `json:"totalPages"`
	Number        int   `json:"number"` // from 0
	Size          int   `json:"size"`
	NumberOfItems int   `json:"numberOfElements"`
	First         bool  `json:"first"`
	Last          bool  `json:"last"`
	Empty         bool  `json:"empty"`
}

// pheePageOf turns a page into that form.
func pheePageOf[T, U any](list ops.List[T], number, size int, turn func(*T) U) pheePage[U] {
	p := pheePage[U]{
		Content: make([]U, 0, len(list.Items)), Elements: list.Total, Pages: (list.Total + int64(size) - 1) / int64(size), Number: number, Size: size,
		NumberOfItems: len(list.Items), First: number == 0, Last: list.Next == "", Empty: len(list.Items) == 0,
	}
	for i := range list.Items {
		p.Content = append(p.Content, turn(&list.Items[i]))
	}
	return p
}

// pheeTransfer is a payment with the field names of Payment Hub EE. Keys are texts, because many readers of JSON lose digits of
// the number; so are amounts.
type pheeTransfer struct {
	WorkflowInstanceKey int64      `json:"workflowInstanceKey,string"`
	TransactionID       string     `json:"transactionId"`
	StartedAt           *string    `json:"startedAt"`
	CompletedAt         *string    `json:"completedAt"`
	Status              string     `json:"status"`
	StatusDetail        string     `json:"statusDetail"`
	Amount              string     `json:"amount"`
	Currency            string     `json:"currency"`
	Direction           string     `json:"direction"`
	ErrorInformation    *pheeError `json:"errorInformation"`
	BatchID             string     `json:"batchId"`
	ClientCorrelationID string     `json:"clientCorrelationId"`

	pheePayee
	pheePayer
}

type pheePayee struct {
	DFSP        string `json:"payeeDfspId"`
	ID          string `json:"payeePartyId"`
	Type        string `json:"payeePartyIdType"`
	Fee         string `json:"payeeFee"`
	FeeCurrency string `json:"payeeFeeCurrency"`
	QuoteCode   string `json:"payeeQuoteCode"`
}

type pheePayer struct {
	DFSP        string `json:"payerDfspId"`
	ID          string `json:"payerPartyId"`
	Type        string `json:"payerPartyIdType"`
	Fee         string `json:"payerFee"`
	FeeCurrency string `json:"payerFeeCurrency"`
	QuoteCode   string `json:"payerQuoteCode"`
}

type pheeError struct {
	Code        string `json:"errorCode"`
	Description string `json:"errorDescription"`
}

// The directions of a payment, as its tenant sees it.
const (
	outgoing = "OUTGOING"
	incoming = "INCOMING"
)

// pheeStatuses are Payment Hub EE's words for the states of payments. What is in doubt is neither done nor failed.
var pheeStatuses = map[string][]string{
	"COMPLETED":   {string(contract.Committed)},
	"FAILED":      {string(contract.Aborted)},
	"IN_PROGRESS": {string(contract.Received), string(contract.Reserved)},
	"UNKNOWN":     {string(contract.InDoubt)},
}

// pheeStatus is the word for a state.
func pheeStatus(words map[string][]string, state string) string {
	for word, states := range words {
		if slices.Contains(states, state) {
			return word
		}
	}
	return "UNKNOWN"
}

// pheeTransferOf writes a payment as its tenant sees it.
func (r *request) pheeTransferOf(t *ops.Transfer, tenant string) pheeTransfer {
	d := &t.Details
	out := pheeTransfer{
		WorkflowInstanceKey: t.InstanceKey, TransactionID: t.TransactionID, StartedAt: pheeTime(t.StartedAt), CompletedAt: pheeTime(t.CompletedAt()),
		Status: pheeStatus(pheeStatuses, t.State), StatusDetail: t.State, Amount: t.Amount, Currency: t.Currency, Direction: outgoing,
		BatchID: d.BatchID, ClientCorrelationID: t.CorrelationID,
		pheePayee: pheePayee{d.Payee.FSP, d.Payee.ID, d.Payee.Type, d.Payee.Fee, d.Payee.FeeCurrency, d.QuoteID},
		pheePayer: pheePayer{d.Payer.FSP, d.Payer.ID, d.Payer.Type, d.Payer.Fee, d.Payer.FeeCurrency, ""},
	}
	if t.Tenant != tenant && t.PayeeTenant == tenant {
		out.Direction = incoming
	}
	if t.Reason != "" {
		out.ErrorInformation = &pheeError{d.Code, t.Reason}
		if r.inDialect && d.Code != "" {
			out.ErrorInformation.Code = channelCode(t)
		}
	}
	return out
}

func pheeTime(ms int64) *string {
	if ms == 0 {
		return nil
	}
	text := timeOf(ms)
	return &text
}

// tenant is whose payments a caller in the form of Payment Hub EE sees: there each tenant has a database of its own.
func (r *request) tenant() (string, error) {
	for _, name := range headersTenant {
		if id := strings.TrimSpace(r.Header.Get(name)); id != "" {
			if !action.Printable(id, 64) {
				return "", wrong("%s must be printable text of at most 64 bytes", name)
			}
			return id, nil
		}
	}
	return "", refuse(http.StatusBadRequest, "send Platform-TenantId, or omit page and size to get payhub's own format", "the header %s is missing: it selects the tenant", headersTenant[0])
}

// pheeParameters are the filters of payments and of requests to pay there.
var pheeParameters = []string{
	"page", "size", "payerPartyId", "payerDfspId", "payeePartyId", "payeePartyIdType", "payeeDfspId", "transactionId", "status", "state", "amount", "currency",
	"startFrom", "startTo", "direction", "sortedBy", "sortedOrder", "partyId", "partyIdType", "clientCorrelationId", "externalId",
}

// pheeQuery is what such a caller asks for.
type pheeQuery struct {
	tenant       string
	filter       ops.TransferFilter
	page         ops.Page
	number, size int
}

// pheeQuery reads a query in the form of Payment Hub EE. words are the states in its words.
func (r *request) pheeQuery(words map[string][]string) (p pheeQuery, err error) {
	if p.tenant, err = r.tenant(); err != nil {
		return p, err
	}
	q, err := r.query(pheeParameters...)
	if err != nil {
		return p, err
	}
	for name := range q.Values { // its own console encodes some values twice
		if value := q.Get(name); strings.Contains(value, "%2B") {
			if decoded, err := url.QueryUnescape(value); err == nil {
				q.Set(name, decoded)
			}
		}
	}
	p.filter = ops.TransferFilter{
		AnyTenant: p.tenant, PayerID: q.Get("payerPartyId"), PayerFSP: q.Get("payerDfspId"), PayeeID: q.Get("payeePartyId"), PayeeFSP: q.Get("payeeDfspId"),
		TransactionID: q.Get("transactionId"), Amount: q.Get("amount"), Currency: q.Get("currency"), PartyID: q.Get("partyId"),
		PartyType: q.Get("partyIdType") + q.Get("payeePartyIdType"), CorrelationID: q.Get("clientCorrelationId"), ClientRef: q.Get("externalId"),
	}
	if p.filter.States, err = statesIn(words, q.Get("status")+q.Get("state")); err != nil {
		return p, err
	}
	if p.filter.Started, err = q.period("startFrom", "startTo"); err != nil {
		return p, err
	}
	if err := p.direct(q.Get("direction")); err != nil {
		return p, err
	}
	return p, p.pages(q)
}

// statesIn finds the states that a word of Payment Hub EE stands for.
func statesIn(words map[string][]string, word string) ([]string, error) {
	states, known := words[word]
	if word != "" && !known {
		all := make([]string, 0, len(words))
		for w := range words {
			all = append(all, w)
		}
		slices.Sort(all)
		return nil, wrong("the status must be one of %s, not %q", strings.Join(all, ", "), action.Short(word))
	}
	return states, nil
}

// direct wants payments that go out from the tenant, or come in.
func (p *pheeQuery) direct(direction string) error {
	switch direction {
	case "":
	case outgoing:
		p.filter.AnyTenant, p.filter.Tenant = "", p.tenant
	case incoming:
		p.filter.AnyTenant, p.filter.PayeeTenant = "", p.tenant
	default:
		return wrong("direction must be %s or %s, not %q", outgoing, incoming, action.Short(direction))
	}
	return nil
}

// pheeSorts are the fields that lists are sorted by, with our names for them.
var pheeSorts = map[string]string{
	"": "", "startedAt": "startedAt", "completedAt": "endedAt", "amount": "amount", "currency": "currency", "status": "state", "state": "state",
	"transactionId": "transactionId", "payerPartyId": "payer", "payeePartyId": "payee",
}

// pages reads which page is wanted, from 0 on, and in which order.
func (p *pheeQuery) pages(q parameters) (err error) {
	if p.size, err = q.number("size", 20, 1000); err != nil {
		return err
	}
	if text := q.Get("page"); text != "" && text != "0" {
		if p.number, err = q.number("page", 0, 10_000); err != nil {
			return err
		}
	}
	sort, known := pheeSorts[q.Get("sortedBy")]
	if !known {
		return wrong("sortedBy must be startedAt, completedAt, amount, currency, status, transactionId, payerPartyId or payeePartyId")
	}
	order := strings.ToUpper(q.Get("sortedOrder"))
	if order != "" && order != "ASC" && order != "DESC" {
		return wrong("sortedOrder must be ASC or DESC")
	}
	p.page = ops.Page{Limit: p.size, Offset: p.number * p.size, Sort: sort, Ascending: order == "ASC", Total: true}
	return nil
}

// textOf is a variable's value as Payment Hub EE shows it: a text without its quotes.
func textOf(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) == nil {
		return text
	}
	return string(value)
}
