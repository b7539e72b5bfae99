package fineractdouble

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// loan is a loan without interest or schedule. Once it is disbursed, it is active while something is outstanding. Repayments are
// accepted even after that.
type loan struct {
	id             int64
	number, holder string
	outstanding    money.Amount
	transactions   []*loanTransaction
	writtenOff     bool
	// application is set for a loan that was opened through the API.
	application
}

// The types of loan transactions.
const (
	typeDisbursement = 1
	typeRepayment    = 2
)

type loanTransaction struct {
	id          int64
	kind        int
	external    string // unique among those of all loans
	amount      money.Amount
	day         time.Time
	paymentType int64
	// reversedOn is zero while it stands. adjusted is true if it was reversed by itself, and not with the disbursement.
	reversedOn time.Time
	adjusted   bool
	// reversalID is the external id that its adjustment was given.
	reversalID string
	// replays is the id of the transaction that it has replaced.
	replays int64
}

// OpenLoan adds a loan with an account number to one of Options.Tenants.
func (s *Server) OpenLoan(tenant, number, holder string, outstanding money.Amount) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.banks[tenant]
	b.loans = append(b.loans, &loan{id: int64(len(b.loans) + 1), number: number, holder: holder, outstanding: outstanding})
}

// Outstanding is what is owed of a loan; the zero amount for one that is not there.
func (s *Server) Outstanding(tenant, number string) money.Amount {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.banks[tenant].loans {
		if l.number == number {
			return l.outstanding
		}
	}
	return money.Amount{}
}

// RepaymentDates returns the dates of a loan's repayments that stand, in the order in which they were posted.
func (s *Server) RepaymentDates(tenant, number string) (dates []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.banks[tenant].loans {
		for _, t := range l.transactions {
			if l.number == number && t.kind == typeRepayment && t.reversedOn.IsZero() {
				dates = append(dates, t.day.Format(time.DateOnly))
			}
		}
	}
	return dates
}

// disbursedAfter reports whether the loan's disbursement is dated after a day.
func (l *loan) disbursedAfter(day time.Time) bool {
	return slices.ContainsFunc(l.transactions, func(t *loanTransaction) bool {
		return t.kind == typeDisbursement && t.reversedOn.IsZero() && t.day.After(day)
	})
}

// onLoan serves a path that names a loan: by its id in the loans API, by its account number in the interoperation API.
func onLoan(serve func(*call, *loan) answer) func(*call) answer {
	return func(c *call) answer {
		if l := c.bank.loanOf(c); l != nil {
			return serve(c, l)
		}
		return failed(404, "error.msg.loan.id.invalid", "There is no such loan", "")
	}
}

func (b *bank) loanOf(c *call) *loan {
	for _, l := range b.loans {
		if strconv.FormatInt(l.id, 10) == c.PathValue("id") || l.number == c.PathValue("loan") {
			return l
		}
	}
	return nil
}

func (s *Server) listLoans(c *call) answer {
	number, found := strings.TrimSpace(c.URL.Query().Get("accountNo")), []any{}
	for _, l := range c.bank.loans {
		if number == "" || l.number == number {
			found = append(found, l.shown())
		}
	}
	return answer{200, map[string]any{"totalFilteredRecords": len(found), "pageItems": found}}
}

func (l *loan) shown() map[string]any {
	disbursed := l.awaits == ""
	owed := money.Amount{Minor: max(0, l.outstanding.Minor), Currency: l.outstanding.Currency}
	return map[string]any{
		"id": l.id, "accountNo": l.number, "clientName": l.holder, "currency": shownCurrency(l.outstanding.Currency, false),
		"status": map[string]any{
			"pendingApproval": l.awaits == commandApprove, "waitingForDisbursal": l.awaits == commandDisburse,
			"active": l.outstanding.Minor > 0, "closed": disbursed && l.outstanding.Minor == 0, "overpaid": l.outstanding.Minor < 0,
		},
		"summary": map[string]any{"totalOutstanding": decimal(owed)},
	}
}

func (l *loan) byExternalID(id string) *loanTransaction {
	if at := slices.IndexFunc(l.transactions, func(t *loanTransaction) bool { return id != "" && t.external == id }); at >= 0 {
		return l.transactions[at]
	}
	return nil
}

func (b *bank) hasExternalID(id string) bool {
	return slices.ContainsFunc(b.loans, func(l *loan) bool { return l.byExternalID(id) != nil })
}

func showLoanTransaction(c *call, l *loan) answer {
	if strings.Contains(c.PathValue("external"), "/") { // The web server rejects an escaped slash.
		return bare(400)
	}
	t := l.byExternalID(c.PathValue("external"))
	if t == nil {
		return failed(404, "error.msg.loan.transaction.external.id.invalid", "There is no such transaction", "")
	}
	return answer{200, l.shownTransaction(t)}
}

func showLoanTransactionByID(c *call, l *loan) answer {
	if t := l.byID(c.PathValue("transaction")); t != nil {
		return answer{200, l.shownTransaction(t)}
	}
	return noRepayment()
}

func (l *loan) byID(id string) *loanTransaction {
	if at := slices.IndexFunc(l.transactions, func(t *loanTransaction) bool { return strconv.FormatInt(t.id, 10) == id }); at >= 0 {
		return l.transactions[at]
	}
	return nil
}

// listLoanTransactions lists a page of all transactions by id, also those that were undone with a disbursement.
func listLoanTransactions(c *call, l *loan) answer {
	size := number(c.URL.Query(), "size", 50)
	from := number(c.URL.Query(), "page", 0) * size
	content := []any{}
	for _, t := range window(l.transactions, from, size) {
		content = append(content, l.shownTransaction(t))
	}
	return answer{200, map[string]any{"content": content, "last": from+size >= len(l.transactions)}}
}

func (l *loan) shownTransaction(t *loanTransaction) map[string]any {
	shown := map[string]any{
		"id": t.id, "externalId": t.external, "amount": decimal(t.amount), "currency": shownCurrency(t.amount.Currency, false),
		"date": date(t.day), "manuallyReversed": t.adjusted, "type": map[string]any{"id": t.kind},
	}
	if l.principal.IsPositive() {
		shown["netDisbursalAmount"] = decimal(l.net())
	}
	if t.replays != 0 {
		shown["transactionRelations"] = []any{map[string]any{"toLoanTransaction": t.replays, "relationType": "REPLAYED"}}
	}
	if t.reversalID != "" {
		shown["reversalExternalId"] = t.reversalID
	}
	if !t.reversedOn.IsZero() {
		shown["reversedOnDate"] = date(t.reversedOn)
	}
	return shown
}

func noRepayment() answer {
	return failed(404, "error.msg.loan.transaction.id.invalid", "There is no such transaction", "")
}

// loanTransaction reads a command on a loan, whose amount is in the loan's currency whatever its sender meant, and at least so much.
func (s *Server) loanTransaction(c *call, l *loan, dateField string, least int64) (r loanTransaction, no *answer) {
	r.kind = typeRepayment
	var amount json.RawMessage
	var day, format string
	if no := c.fields(map[string]any{
		"transactionAmount": &amount, dateField: &day, "locale": nil, "dateFormat": &format, "paymentTypeId": &r.paymentType,
		"externalId": &r.external, "note": nil, "checkNumber": nil, "reversalExternalId": &r.reversalID,
	}); no != nil {
		return r, no
	}
	var err error
	if r.amount, err = (wireAmount{Amount: amount, Currency: string(l.outstanding.Currency)}).parse(); err != nil || r.amount.Minor < least {
		return r, new(failed(400, "validation.msg.loan.transaction.transactionAmount.not.greater.than.zero", "The amount is invalid", "transactionAmount"))
	}
	r.day, no = s.dated(c.bank, day, format, "error.msg.loan.transaction.cannot.be.a.future.date")
	if no != nil {
		return r, no
	}
	c.bank.sequence++
	r.id = c.bank.sequence
	return r, nil
}

// processed is a command result, which has no transferCode in it.
func (l *loan) processed(resource int64) answer {
	return answer{200, map[string]any{"officeId": 1, "loanId": l.id, "resourceId": resource}}
}

func (s *Server) commandLoan(c *call, l *loan) answer {
	switch c.URL.Query().Get("command") {
	case "repayment":
		return s.repayLoan(c, l)
	case "writeoff":
		l.writtenOff, l.outstanding.Minor = true, 0
		return l.processed(l.id)
	}
	return failed(400, "error.msg.unrecognized.command", "The command is not supported", "command")
}

func (s *Server) repayLoan(c *call, l *loan) answer {
	r, no := s.loanTransaction(c, l, "transactionDate", 1)
	switch {
	case no != nil:
		return *no
	case l.awaits != "", l.writtenOff:
		return failed(400, "error.msg.loan.must.be.active.fully.paid.or.overpaid", "The loan is not disbursed", "")
	case c.bank.holidays[r.day.Format(time.DateOnly)]:
		return failed(403, "error.msg.loan.application.repayment.date.on.holiday", "Repayment date cannot be on a holiday", "")
	case l.disbursedAfter(r.day):
		return failed(403, "error.msg.loan.transaction.cannot.be.before.disbursement.date", "The loan was disbursed later", "")
	case c.bank.hasExternalID(r.external):
		return failed(400, "validation.msg.loan.transaction.externalId.value.must.be.unique", "The external id is used", "externalId")
	}
	l.transactions = append(l.transactions, &r)
	l.outstanding.Minor -= r.amount.Minor
	return l.processed(r.id)
}

// adjustRepayment reverses a repayment, and makes another one in its place unless the amount is zero.
func (s *Server) adjustRepayment(c *call, l *loan) answer {
	instead, no := s.loanTransaction(c, l, "transactionDate", 0)
	t := l.byID(c.PathValue("transaction"))
	switch {
	case no != nil:
		return *no
	case t == nil:
		return noRepayment()
	case l.writtenOff:
		return failed(503, "error.msg.loan.written.off.update.not.allowed", "The loan is written off", "")
	case !t.reversedOn.IsZero():
		return failed(403, "error.msg.loan.transaction.adjustment.is.only.allowed.to.repayment.or.waiver", "The transaction is reversed", "")
	}
	t.reversedOn, t.adjusted, t.reversalID = s.today(c.bank), true, instead.reversalID
	l.outstanding.Minor += t.amount.Minor - instead.amount.Minor
	s.replayAfter(c.bank, l, t)
	if instead.amount.Minor > 0 {
		instead.reversalID = ""
		l.transactions = append(l.transactions, &instead)
	}
	return l.processed(t.id)
}

// replayAfter posts the later repayments again, as Fineract does when their shares of interest change. Each new transaction takes the
// external id of the old one.
func (s *Server) replayAfter(b *bank, l *loan, reversed *loanTransaction) {
	for _, t := range slices.Clone(l.transactions) {
		if t.kind != typeRepayment || t.id < reversed.id || !t.reversedOn.IsZero() {
			continue
		}
		replayed := *t
		b.sequence++
		replayed.id, replayed.replays = b.sequence, t.id
		t.external, t.reversedOn = "", s.today(b)
		l.transactions = append(l.transactions, &replayed)
	}
}
