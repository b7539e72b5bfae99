package fineractdouble

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// Every tenant has the payment types 1 to PaymentTypes and the ledger accounts 1 to LedgerAccounts. Its one product maps each payment type
// to the ledger account with the same id. The interoperation API posts with the first.
const (
	PaymentTypes   = 3
	LedgerAccounts = 9
)

// journalLine is one side of a manual journal entry. Its amount is negative for a debit.
type journalLine struct {
	id, account        int64
	amount             money.Amount
	day                time.Time
	reference, comment string
}

// LedgerBalance returns the credits less the debits of a ledger account, in minor units: its manual entries, and the other side of the
// postings whose payment type is mapped to it.
func (s *Server) LedgerBalance(tenant string, id int64) (minor int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.banks[tenant]
	for _, l := range b.journal {
		if l.account == id {
			minor += l.amount.Minor
		}
	}
	for _, a := range b.accounts {
		for _, l := range a.lines {
			if l.paymentType == id && !l.reversed {
				minor += l.amount.Minor * map[int]int64{typeWithdrawal: 1, typeDeposit: -1}[l.kind]
			}
		}
	}
	for _, l := range b.loans {
		for _, t := range l.transactions {
			switch {
			case t.paymentType != id, !t.reversedOn.IsZero():
			case t.kind == typeDisbursement:
				minor += l.net().Minor
			default:
				minor -= t.amount.Minor
			}
		}
	}
	return minor
}

func paymentType(id int64) map[string]any {
	name := []string{"Money Transfer", "Interbank", "Internal"}[id-1]
	return map[string]any{"id": id, "name": name, "isCashPayment": false, "position": id}
}

func (s *Server) listPaymentTypes(*call) answer {
	var all []any
	for id := range int64(PaymentTypes) {
		all = append(all, paymentType(id+1))
	}
	return answer{200, all}
}

func noPaymentType() answer {
	return failed(404, "error.msg.payment.type.invalid", "The payment type does not exist", "")
}

func noLedgerAccount() answer {
	return failed(404, "error.msg.glaccount.id.invalid", "The ledger account does not exist", "")
}

func showLedgerAccount(c *call) answer {
	id, _ := strconv.ParseInt(c.PathValue("id"), 10, 64)
	if id < 1 || id > LedgerAccounts {
		return noLedgerAccount()
	}
	return answer{200, map[string]any{
		"id": id, "name": fmt.Sprint("Account ", id), "manualEntriesAllowed": true,
		"usage": map[string]any{"id": 1},
	}}
}

func (s *Server) addJournalEntry(c *call) answer {
	var debits, credits []struct {
		Account  int64           `json:"glAccountId"`
		Amount   json.RawMessage `json:"amount"`
		Comments string          `json:"comments"`
	}
	var currency, reference, text, format string
	if no := c.fields(map[string]any{
		"officeId": nil, "currencyCode": &currency, "referenceNumber": &reference, "locale": nil, "dateFormat": &format, "transactionDate": &text,
		"debits": &debits, "credits": &credits,
	}); no != nil {
		return *no
	}
	day, no := s.dated(c.bank, text, format, "error.msg.glJournalEntry.invalid.future.date")
	switch {
	case no != nil:
		return *no
	case c.bank.closed:
		return accountingClosed()
	}
	var lines []journalLine
	sum := int64(0)
	for i, side := range append(debits, credits...) {
		amount, err := wireAmount{Amount: side.Amount, Currency: currency}.parse()
		if err != nil || side.Account < 1 || side.Account > LedgerAccounts {
			return noLedgerAccount()
		}
		if i < len(debits) {
			amount = amount.Neg()
		}
		sum += amount.Minor
		lines = append(lines, journalLine{int64(len(c.bank.journal) + i + 1), side.Account, amount, day, reference, side.Comments})
	}
	if sum != 0 || len(lines) == 0 {
		return failed(403, "error.msg.glJournalEntry.invalid.mismatch.debits.credits", "The debits and credits differ", "")
	}
	c.bank.journal = append(c.bank.journal, lines...)
	return answer{200, map[string]any{"officeId": 1, "transactionId": fmt.Sprint("m", lines[0].id)}}
}

// listJournal lists a page of the manual entries, newest first.
func listJournal(c *call) answer {
	query, found := c.URL.Query(), []any{}
	for _, l := range slices.Backward(c.bank.journal) {
		day, side := l.day.Format(time.DateOnly), 1
		if int64(number(query, "glAccountId", int(l.account))) != l.account || day < query.Get("fromDate") ||
			day > cmp.Or(query.Get("toDate"), day) {
			continue
		}
		if l.amount.Minor < 0 {
			l.amount, side = l.amount.Neg(), 2
		}
		found = append(found, map[string]any{
			"id": l.id, "glAccountId": l.account, "entryType": map[string]any{"id": side}, "amount": decimal(l.amount),
			"transactionDate": date(l.day),
			"referenceNumber": l.reference, "comments": l.comment, "currency": shownCurrency(l.amount.Currency, false),
		})
	}
	return answer{200, map[string]any{"pageItems": window(found, number(query, "offset", 0), number(query, "limit", 200))}}
}
