package backoffice

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// LedgerAccount is a customer's account in a built-in ledger.
type LedgerAccount struct {
	Account string `json:"account"`
	contract.AccountDetails
	Status     ams.Standing      `json:"status"`
	Balance    string            `json:"balance"`
	Held       string            `json:"held"`
	Available  string            `json:"available"`
	Attributes map[string]string `json:"accountAttributes,omitempty"`
}

// listAccounts serves GET /api/v1/ledgers/{tenant}/accounts.
func (a *placeAPI) listAccounts(r *request) (any, error) {
	q, err := r.query("after", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := q.number("limit", 50, 1000)
	if err != nil {
		return nil, err
	}
	books, err := a.kinds.LedgerOf(r.PathValue("tenant"))
	if err != nil {
		return nil, err
	}
	accounts, err := books.Customers(r.Context(), ams.Account(q.Get("after")), limit+1)
	page := ops.List[LedgerAccount]{Items: []LedgerAccount{}}
	if len(accounts) > limit {
		accounts, page.Next = accounts[:limit], string(accounts[limit-1].Account)
	}
	for _, s := range accounts {
		details := contract.AccountDetails{Holder: s.Holder, Currency: string(s.Ledger.Currency)}
		for _, alias := range s.Aliases {
			details.Aliases = append(details.Aliases, contract.AccountAlias(alias))
		}
		page.Items = append(page.Items, LedgerAccount{
			string(s.Account), details, s.Standing, s.Ledger.Decimal(), s.Held.Decimal(), s.Available.Decimal(), s.Attributes,
		})
	}
	return page, err
}

// LedgerEntry is one debit or credit of an account. The amount of a debit is negative.
type LedgerEntry struct {
	At        int64           `json:"at"`
	Operation ams.Operation   `json:"operation"`
	Reference ams.Reference   `json:"reference"`
	Amount    contract.Amount `json:"amount"`
	Balance   contract.Amount `json:"balance"`
	// Grant names the grant that has moved the money, or whose money a correction has taken back.
	Grant string `json:"grant,omitempty"`
	// Payment is nil for an entry without a payment, and for one whose payment the operations store lacks or the caller may not see.
	Payment *EntryPayment `json:"payment,omitempty"`
}

// EntryPayment is the payment of an entry. It names only the parties whose account this is not, so a fee's account gets both.
type EntryPayment struct {
	TransactionID string `json:"transactionId"`
	Kind          string `json:"kind"`
	// Payer and Payee are names, or else identifiers.
	Payer string `json:"payerName,omitempty"`
	Payee string `json:"payeeName,omitempty"`
}

// listEntries serves GET /api/v1/ledgers/{tenant}/accounts/{account}/entries.
func (a *placeAPI) listEntries(r *request) (any, error) {
	q, err := r.query("after", "limit", "order", "from", "to")
	if err != nil {
		return nil, err
	}
	wanted, err := historyRequest(q, r.PathValue("account"))
	if err != nil {
		return nil, err
	}
	books, err := a.kinds.LedgerOf(r.PathValue("tenant"))
	if err != nil {
		return nil, err
	}
	outcome := books.History(r.Context(), wanted)
	if _, isUnknown := outcome.Rejection(); isUnknown {
		return nil, action.NotFound("see payhub account list", "there is no account %q", action.Short(string(wanted.Account)))
	}
	statement, isRead := outcome.Value()
	if !isRead {
		return nil, action.Unavailable("see payhub place list", "the ledger cannot be read")
	}
	page := ops.List[LedgerEntry]{Items: []LedgerEntry{}}
	grants := a.grantsOf(r.Context(), r.PathValue("tenant"), statement.Lines)
	for i, l := range statement.Lines {
		page.Items = append(page.Items, LedgerEntry{
			At: l.At.UnixMilli(), Operation: l.Operation, Reference: l.Reference, Amount: payment.Wire(l.Amount),
			Balance: payment.Wire(l.Balance), Grant: grants[i],
			Payment: a.entryPayment(r.Context(), r.PathValue("tenant"), wanted.Account, l),
		})
		if statement.More {
			page.Next = strconv.FormatInt(l.Sequence, 10)
		}
	}
	return page, nil
}

func historyRequest(q parameters, account string) (wanted ledger.HistoryRequest, err error) {
	wanted.Account = ams.Account(account)
	if wanted.Limit, err = q.number("limit", 50, 1000); err != nil {
		return wanted, err
	}
	if wanted.After, err = strconv.ParseInt(cmp.Or(q.Get("after"), "0"), 10, 64); err != nil || wanted.After < 0 {
		return wanted, wrong("after must be the next of an earlier response")
	}
	order := cmp.Or(q.Get("order"), "asc")
	if wanted.NewestFirst = order == "desc"; !wanted.NewestFirst && order != "asc" {
		return wanted, wrong("order is %q: must be asc or desc", action.Short(order))
	}
	period, err := q.period("from", "to")
	if period.From != 0 {
		wanted.From = time.UnixMilli(period.From)
	}
	if period.To != 0 {
		wanted.To = time.UnixMilli(period.To)
	}
	return wanted, err
}

// entryPayment reads the payment of a line as the ledger's tenant may see it. Like grantsOf, it only logs a failure.
func (a *placeAPI) entryPayment(ctx context.Context, tenant string, account ams.Account, l ams.Line) *EntryPayment {
	id, _, isOperation := strings.Cut(string(l.Reference), ":")
	if !isOperation {
		return nil
	}
	t, err := a.store.Transfer(ops.WithTenants(ctx, []string{tenant}), id)
	if err != nil && !errors.Is(err, ops.ErrNotFound) {
		a.log.Warn("the payment of a statement's line could not be read", "error", err)
	}
	if err != nil || t.TransactionID != id || t.Details.Summary == nil {
		return nil
	}
	d := t.Details
	isOwn := func(party ops.TransferParty, at string) bool { return at == tenant && party.Account == string(account) }
	p := &EntryPayment{TransactionID: id, Kind: d.Summary.Kind}
	if !isOwn(d.Payer, t.Tenant) {
		p.Payer = cmp.Or(d.Summary.PayerName, d.Payer.ID)
	}
	if !isOwn(d.Payee, t.PayeeTenant) {
		p.Payee = cmp.Or(d.Summary.PayeeName, d.Payee.ID)
	}
	return p
}

// grantsOf returns the grant of each line. The statement must work without the operations store, so a failure is only logged.
func (a *placeAPI) grantsOf(ctx context.Context, tenant string, lines []ams.Line) []string {
	ids := make([]string, len(lines))
	for i, l := range lines {
		ids[i], _, _ = strings.Cut(string(l.Reference), ":")
	}
	byPayment, err := a.store.GrantsOf(ctx, tenant, ids)
	if err != nil {
		a.log.Warn("the grants of a statement could not be read", "error", err)
	}
	grants := make([]string, len(lines))
	for i, id := range ids {
		grants[i] = byPayment[id]
	}
	return grants
}
