package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/wire"
)

// The ids of a charge that is due at the disbursement, and of one that a savings account pays.
const (
	chargeAtDisbursement = 1
	chargeFromSavings    = 1
)

// undoable has the types of the transactions that may be undone with a disbursement: itself, its charges, and accruals.
var undoable = []int{1, 5, 10, 19, 32, 34}

// loanDetails is a loan with its charges and transactions.
type loanDetails struct {
	loan
	Principal json.Number `json:"approvedPrincipal"`
	Net       json.Number `json:"netDisbursalAmount"`
	TopUp     bool        `json:"isTopup"`
	Tranches  bool        `json:"multiDisburseLoan"`
	Charges   []struct {
		Time        enumeration `json:"chargeTimeType"`
		Mode        enumeration `json:"chargePaymentMode"`
		Outstanding json.Number `json:"amountOutstanding"`
	} `json:"charges"`
	Transactions []loanTransaction `json:"transactions"`
}

func (l loan) path() string { return fmt.Sprintf("/loans/%d", l.ID) }

func (c *core) loanDetails(ctx context.Context, l loan) ams.Outcome[loanDetails] {
	return ask[loanDetails](ctx, c, l.path()+"?associations=charges,transactions")
}

func rejectLoan[T any](l loan, code ams.Code, cause, problem string) ams.Outcome[T] {
	return ams.Rejected[T](code, "%s", ams.WithSystemCode("loan "+l.Number+" "+problem, cause))
}

// netAmount returns what the borrower of an approved loan gets.
func (d loanDetails) netAmount() ams.Outcome[money.Amount] {
	switch {
	case d.TopUp: // It closes another loan, and Fineract cannot undo that.
		return rejectLoan[money.Amount](d.loan, ams.CodeUnsupported, ams.LoanTopUp, "is a top-up")
	case d.Tranches: // Fineract would not reject a second disbursement.
		return rejectLoan[money.Amount](d.loan, ams.CodeUnsupported, ams.LoanInTranches, "is paid in tranches")
	case !d.Status.Approved:
		return rejectLoan[money.Amount](d.loan, ams.CodeUnsupported, ams.LoanNotApproved, "does not await its disbursement")
	}
	// The general ledger gets this amount, whatever figure the loan shows. An approver can type any.
	posted := rational(d.Principal)
	for _, charge := range d.Charges {
		if charge.Time.ID == chargeAtDisbursement && charge.Mode.ID != chargeFromSavings {
			posted = new(big.Rat).Sub(posted, rational(charge.Outstanding))
		}
	}
	net, err := wire.Amount(d.Net, string(d.Currency.Code))
	if err != nil || posted.Cmp(rational(d.Net)) != 0 {
		return rejectLoan[money.Amount](d.loan, ams.CodeUnsupported, ams.LoanNetUnknown, "shows a net amount that its charges do not explain")
	}
	return ams.Done(net)
}

// disbursable returns the details of a loan that can be paid out with exactly this amount.
func (c *core) disbursable(ctx context.Context, l loan, amount money.Amount) ams.Outcome[loanDetails] {
	if !c.options.Disburses {
		return notOfALoan[loanDetails](ams.LoanAccount(l.Number))
	}
	return then(c.loanDetails(ctx, l), func(d loanDetails) ams.Outcome[loanDetails] {
		return then(d.netAmount(), func(net money.Amount) ams.Outcome[loanDetails] {
			switch {
			case net.Currency != amount.Currency:
				return wrongCurrency[loanDetails](ams.LoanAccount(l.Number), string(net.Currency), amount)
			case net != amount:
				return rejectLoan[loanDetails](l, ams.CodeInvalidRequest, ams.LoanOtherAmount, fmt.Sprintf("pays %s, not %s", net, amount))
			}
			return ams.Done(d)
		})
	})
}

// loanParty is PartyFor for a loan.
func (c *core) loanParty(ctx context.Context, l loan, request ams.ValidateRequest) ams.Outcome[ams.Party] {
	party := l.party("")
	if request.Direction != ams.DirectionDebit || !c.options.Disburses {
		return ams.Done(party)
	}
	party.Standing = ams.StandingOpen
	return then(c.disbursable(ctx, l, request.Amount), func(loanDetails) ams.Outcome[ams.Party] { return ams.Done(party) })
}

// loanBalance has the net amount of a loan that can be paid out.
func (c *core) loanBalance(ctx context.Context, l loan) ams.Outcome[ams.Balance] {
	return then(then(c.loanDetails(ctx, l), loanDetails.netAmount), func(net money.Amount) ams.Outcome[ams.Balance] {
		return ams.Done(ams.Balance{Account: ams.LoanAccount(l.Number), Ledger: net, Held: money.Amount{Currency: net.Currency}, Available: net})
	})
}

// moveDisbursement is Do for a loan as the payer. It reads the payment's own disbursement first, because Fineract's commands name
// only the loan, which another payment may have disbursed since.
func (c *core) moveDisbursement(ctx context.Context, l loan, m guard.Move) ams.Outcome[time.Time] {
	return then(c.transactionOf(ctx, l, m), func(own loanTransaction) ams.Outcome[time.Time] {
		switch {
		case own.shows(m):
			return ams.Done(time.Time{})
		case m.Operation == ams.OperationHold:
			return c.disburse(ctx, l, m)
		case m.Operation == ams.OperationBook, own.ID == 0:
			return ams.Rejected[time.Time](ams.CodeHoldNotFound, "loan %s is not disbursed under %s", l.Number, externalID(m))
		}
		return c.undoDisbursement(ctx, l, m)
	})
}

// disburse sends the principal. Fineract takes the charges from it by itself.
func (c *core) disburse(ctx context.Context, l loan, m guard.Move) ams.Outcome[time.Time] {
	return then(c.disbursable(ctx, l, m.Amount), func(d loanDetails) ams.Outcome[time.Time] {
		today, err := c.refreshBusinessDate(ctx, loanTemplate(l.ID))
		if err != nil {
			return ams.NotSent[time.Time](err)
		}
		body := loanBody(m, today, d.Principal)
		body["actualDisbursementDate"] = body["transactionDate"]
		delete(body, "transactionDate")
		c.addPaymentDetails(ctx, body, m)
		return c.loanCommand(ctx, l, step{action: actionDisburse, move: m}, l.path()+"?command=disburse", body)
	})
}

// undoDisbursement makes a loan approved again. Fineract would silently reverse its repayments too. checkUndo finds one
// that arrives after this check.
func (c *core) undoDisbursement(ctx context.Context, l loan, m guard.Move) ams.Outcome[time.Time] {
	return then(c.loanDetails(ctx, l), func(d loanDetails) ams.Outcome[time.Time] {
		wouldBeLost := func(t loanTransaction) bool { return !t.reversed() && !slices.Contains(undoable, t.Type.ID) }
		if slices.ContainsFunc(d.Transactions, wouldBeLost) {
			return rejectLoan[time.Time](l, ams.CodeNotReversible, ams.LoanRepaid, "has transactions that would be undone with it")
		}
		return c.loanCommand(ctx, l, step{action: actionUndo, move: m}, l.path()+"?command=undodisbursal", map[string]any{"note": remark(m)})
	})
}

// netDebit returns the posting of a disbursement.
func (t loanTransaction) netDebit() (money.Amount, error) {
	net, err := wire.Amount(cmp.Or(t.Net, t.Amount), t.Currency.Code)
	return net.Neg(), err
}
