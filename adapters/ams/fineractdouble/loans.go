package fineractdouble

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// loan is a loan without interest or schedule. It is active while something is outstanding; repayments are accepted even after that.
type loan struct {
	id             int64
	number, holder string
	outstanding    money.Amount
	repayments     []*repayment
}

type repayment struct {
	id          int64
	external    string // unique among those of all loans
	amount      money.Amount
	day         time.Time
	reversed    bool
	paymentType int64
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
			found = append(found, map[string]any{
				"id": l.id, "accountNo": l.number, "clientName": l.holder, "currency": shownCurrency(l.outstanding.Currency, false),
				"status":  map[string]any{"active": l.outstanding.Minor > 0, "closed": l.outstanding.Minor == 0, "overpaid": l.outstanding.Minor < 0},
				"summary": map[string]any{"totalOutstanding": decimal(money.Amount{Minor: max(0, l.outstanding.Minor), Currency: l.outstanding.Currency})},
			})
		}
	}
	return answer{200, map[string]any{"totalFilteredRecords": len(found), "pageItems": found}}
}

func (l *loan) byExternalID(id string) *repayment {
	if at := slices.IndexFunc(l.repayments, func(r *repayment) bool { return id != "" && r.external == id }); at >= 0 {
		return l.repayments[at]
	}
	return nil
}

func showRepayment(c *call, l *loan) answer {
	r := l.byExternalID(c.PathValue("external"))
	if r == nil {
		return failed(404, "error.msg.loan.transaction.external.id.invalid", "There is no such transaction", "")
	}
	return answer{200, map[string]any{
		"id": r.id, "externalId": r.external, "amount": decimal(r.amount), "currency": shownCurrency(r.amount.Currency, false),
		"date": date(r.day), "manuallyReversed": r.reversed,
	}}
}

func noRepayment() answer {
	return failed(404, "error.msg.loan.transaction.id.invalid", "There is no such transaction", "")
}

// loanTransaction reads a command on a loan, whose amount is in the loan's currency whatever its sender meant, and at least so much.
func (s *Server) loanTransaction(c *call, l *loan, least int64) (r repayment, no *answer) {
	var amount json.RawMessage
	var day, format string
	if no := c.fields(map[string]any{
		"transactionAmount": &amount, "transactionDate": &day, "locale": nil, "dateFormat": &format, "paymentTypeId": &r.paymentType,
		"externalId": &r.external, "note": nil, "checkNumber": nil,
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
	if c.URL.Query().Get("command") != "repayment" {
		return failed(400, "error.msg.unrecognized.command", "The command is not supported", "command")
	}
	return s.repayLoan(c, l)
}

func (s *Server) repayLoan(c *call, l *loan) answer {
	r, no := s.loanTransaction(c, l, 1)
	switch {
	case no != nil:
		return *no
	case slices.ContainsFunc(c.bank.loans, func(other *loan) bool { return other.byExternalID(r.external) != nil }):
		return failed(400, "validation.msg.loan.transaction.externalId.value.must.be.unique", "The external id is used", "externalId")
	}
	l.repayments = append(l.repayments, &r)
	l.outstanding.Minor -= r.amount.Minor
	return l.processed(r.id)
}

func (s *Server) disburseLoan(c *call, l *loan) answer {
	r, no := s.loanTransaction(c, l, 1)
	if no != nil {
		return *no
	}
	l.outstanding.Minor += r.amount.Minor
	return l.processed(r.id)
}

// adjustRepayment reverses a repayment, and makes another one in its place unless the amount is zero.
func (s *Server) adjustRepayment(c *call, l *loan) answer {
	instead, no := s.loanTransaction(c, l, 0)
	at := slices.IndexFunc(l.repayments, func(r *repayment) bool { return strconv.FormatInt(r.id, 10) == c.PathValue("transaction") })
	switch {
	case no != nil:
		return *no
	case at < 0:
		return noRepayment()
	case l.repayments[at].reversed:
		return failed(403, "error.msg.loan.transaction.update.not.allowed", "The transaction is reversed", "")
	}
	l.repayments[at].reversed = true
	l.outstanding.Minor += l.repayments[at].amount.Minor - instead.amount.Minor
	if instead.amount.Minor > 0 {
		l.repayments = append(l.repayments, &instead)
	}
	return l.processed(l.repayments[at].id)
}
