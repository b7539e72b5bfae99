package fineractdouble

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// The commands that take a loan from its application to its disbursement, and back.
const (
	commandApprove  = "approve"
	commandDisburse = "disburse"
	commandUndo     = "undodisbursal"
)

// application is what a loan was opened with.
type application struct {
	// awaits is the command that comes next. It is empty once the loan is disbursed.
	awaits string
	// charges are due at the disbursement.
	principal, charges money.Amount
	topUp, tranches    bool
}

func (a application) net() money.Amount {
	return money.Amount{Minor: a.principal.Minor - a.charges.Minor, Currency: a.principal.Currency}
}

// addLoan opens a loan in USD. It ignores the product and the schedule, and takes each charge as a flat one at the disbursement.
func (s *Server) addLoan(c *call) answer {
	var request struct {
		ClientID         int64
		Principal        json.RawMessage
		Charges          []struct{ Amount json.RawMessage }
		IsTopup          bool
		DisbursementData []any
	}
	body, _ := json.Marshal(c.body) // it was read from JSON
	invalid := failed(400, "validation.msg.loan.principal.not.greater.than.zero", "An amount is invalid", "principal")
	if json.Unmarshal(body, &request) != nil {
		return invalid
	}
	if request.ClientID < firstClient || request.ClientID >= firstClient+int64(len(c.bank.clients)) {
		return failed(404, "error.msg.client.id.invalid", "The client does not exist", "")
	}
	principal, err := wireAmount{Amount: request.Principal, Currency: "USD"}.parse()
	if err != nil || !principal.IsPositive() {
		return invalid
	}
	nothing := money.Amount{Currency: principal.Currency}
	l := &loan{id: int64(len(c.bank.loans) + 1), holder: c.bank.clients[request.ClientID-firstClient], outstanding: nothing}
	l.number = fmt.Sprintf("%09d", l.id)
	l.application = application{
		awaits: commandApprove, principal: principal, charges: nothing, topUp: request.IsTopup, tranches: len(request.DisbursementData) > 0,
	}
	for _, charge := range request.Charges {
		amount, err := wireAmount{Amount: charge.Amount, Currency: "USD"}.parse()
		if err != nil {
			return invalid
		}
		l.charges.Minor += amount.Minor
	}
	c.bank.loans = append(c.bank.loans, l)
	return l.processed(l.id)
}

// showLoan omits the transactions that were undone with a disbursement, as Fineract does.
func showLoan(_ *call, l *loan) answer {
	shown := l.shown()
	shown["isTopup"], shown["multiDisburseLoan"] = l.topUp, l.tranches
	if l.principal.IsPositive() {
		shown["approvedPrincipal"], shown["netDisbursalAmount"] = decimal(l.principal), decimal(l.net())
	}
	if l.charges.IsPositive() {
		shown["charges"] = []any{map[string]any{
			"chargeTimeType": map[string]any{"id": 1}, "chargePaymentMode": map[string]any{"id": 0}, "amountOutstanding": decimal(l.charges),
		}}
	}
	var transactions []any
	for _, t := range l.transactions {
		if t.reversedOn.IsZero() || t.adjusted {
			transactions = append(transactions, l.shownTransaction(t))
		}
	}
	shown["transactions"] = transactions
	return answer{200, shown}
}

func (s *Server) commandApplication(c *call, l *loan) answer {
	switch command := c.URL.Query().Get("command"); {
	case command == commandApprove && l.awaits == commandApprove:
		l.awaits = commandDisburse
		return l.processed(l.id)
	case command == commandApprove:
		return failed(400, "error.msg.loan.approve.account.is.not.submitted.and.pending.state", "The loan is approved", "")
	case command == commandDisburse:
		return s.disburseLoan(c, l)
	case command == commandUndo:
		return s.undoDisbursement(c, l)
	}
	return failed(400, "error.msg.unrecognized.command", "The command is not supported", "command")
}

func (s *Server) disburseLoan(c *call, l *loan) answer {
	t, no := s.loanTransaction(c, l, "actualDisbursementDate", 1)
	switch {
	case no != nil:
		return *no
	case l.awaits != commandDisburse:
		return failed(400, "error.msg.loan.disbursal.account.is.not.approve.not.disbursed.state", "The loan is not approved", "")
	case c.bank.hasExternalID(t.external):
		return failed(403, "error.msg.loan.disbursement.duplicate.externalId", "The external id is used", "externalId")
	}
	t.kind = typeDisbursement
	l.awaits, l.outstanding, l.transactions = "", t.amount, append(l.transactions, &t)
	return l.processed(l.id)
}

// undoDisbursement reverses all transactions of a loan, also its repayments.
func (s *Server) undoDisbursement(c *call, l *loan) answer {
	if l.outstanding.Minor <= 0 {
		return failed(400, "error.msg.loan.undo.disbursal.account.is.not.active", "The loan is not active", "")
	}
	for _, t := range l.transactions {
		if t.reversedOn.IsZero() {
			t.reversedOn = s.today(c.bank)
		}
	}
	l.awaits, l.outstanding.Minor = commandDisburse, 0
	return l.processed(l.id)
}

// AddHoliday makes a tenant reject the loan repayments that are dated on a day.
func (s *Server) AddHoliday(tenant string, day time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.banks[tenant].holidays[day.Format(time.DateOnly)] = true
}
