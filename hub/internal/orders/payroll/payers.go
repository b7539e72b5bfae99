package payroll

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// A review reads from the account system that payments use, so it makes few calls and does not wait long.
const (
	maxPayers    = 50
	coverLookups = 4
	coverTimeout = 3 * time.Second
)

// The results of comparing a payer's rows with its balance.
const (
	Covered  = "covered"
	Short    = "short"
	Unusable = "unusable" // the account system has no such payer, or its account cannot pay
	// ShortWithDuplicates means that the balance covers the new rows only.
	ShortWithDuplicates = "shortWithDuplicates"
	Unchecked           = "unchecked"
)

// Payer is a payer of a batch, with its rows in one currency.
type Payer struct {
	Party contract.Party `json:"payer"`
	// All is the sum of its rows, and New leaves out the duplicates. Neither includes fees.
	All money.Amount `json:"all"`
	New money.Amount `json:"new"`

	Cover     string       `json:"cover"`
	Holder    string       `json:"holder,omitempty"`
	Available money.Amount `json:"available,omitzero"`
	// Code says why the payer is unusable.
	Code string `json:"code,omitempty"`

	// Last is nil if the payer has no earlier payroll, if the batch is a retry, or if LastUnchecked is true.
	Last          *Last `json:"last,omitempty"`
	LastUnchecked bool  `json:"lastUnchecked,omitempty"`

	account ams.Account
	rows    []*Row
}

type payerKey struct {
	party    batch.PartyKey
	currency string
}

func payerKeyOf(row contract.BatchRow) payerKey {
	return payerKey{batch.PayerKey(row), row.Amount.Currency}
}

// payersOf returns the first payers of some rows, and the number of the others.
func payersOf(rows []Row) (payers []*Payer, more int) {
	byKey := map[payerKey]*Payer{}
	for i := range rows {
		row := &rows[i]
		key, amount := payerKeyOf(row.BatchRow), batch.AmountOf(row.BatchRow)
		p := byKey[key]
		if p == nil {
			zero := money.Amount{Currency: amount.Currency}
			p = &Payer{Party: row.Payer, All: zero, New: zero, Cover: Unchecked}
			byKey[key], payers = p, append(payers, p)
		}
		p.rows = append(p.rows, row)
		if !row.SucceededLate {
			p.All.Minor += amount.Minor // The file's totals did not overflow.
		}
		if !row.Duplicate {
			p.New.Minor += amount.Minor
		}
	}
	listed := min(len(payers), maxPayers)
	return payers[:listed], len(payers) - listed
}

// checkCover compares what each account has to pay with its available balance.
func (r Reviewer) checkCover(ctx context.Context, order contract.BatchOrder, payers []*Payer) {
	if r.System == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, coverTimeout)
	defer cancel()
	var calls errgroup.Group
	calls.SetLimit(coverLookups)
	for _, p := range payers {
		calls.Go(func() error { r.readBalance(ctx, order, p); return nil })
	}
	_ = calls.Wait() // No call returns an error.

	all, fresh := map[ams.Account]int64{}, map[ams.Account]int64{} // Two identifiers may name one account.
	for _, p := range payers {
		all[p.account] += p.All.Minor
		fresh[p.account] += p.New.Minor
	}
	for _, p := range payers {
		switch {
		case p.Available.Currency == "":
		case p.Available.Minor < fresh[p.account]:
			p.Cover = Short
		case p.Available.Minor < all[p.account]:
			p.Cover = ShortWithDuplicates
		default:
			p.Cover = Covered
		}
	}
}

func (r Reviewer) readBalance(ctx context.Context, order contract.BatchOrder, p *Payer) {
	if ctx.Err() != nil {
		return
	}
	found, err := r.findPayer(ctx, order, p.rows[0].BatchRow)
	if err != nil { // The payer is shown as unchecked.
		return
	}
	if rejection, rejected := found.Rejection(); rejected {
		p.Cover, p.Code = Unusable, string(rejection.Code)
		return
	}
	party, done := found.Value()
	if !done {
		return
	}
	p.Holder = party.Name
	if rejection := amscall.Unusable(party, p.All.Currency); rejection != nil {
		p.Cover, p.Code = Unusable, string(rejection.Code)
		return
	}
	if balance, done := r.System.Balance(ctx, party.Account).Value(); done && balance.Available.Currency == p.All.Currency {
		p.account, p.Available = party.Account, balance.Available
	}
}

// findPayer looks up the account that a row will debit.
func (r Reviewer) findPayer(ctx context.Context, order contract.BatchOrder, row contract.BatchRow) (none ams.Outcome[ams.Party], _ error) {
	accepted, err := batch.PayerOf(ctx, r.Engine, r.Tenant, order, row)
	if err != nil {
		return none, err
	}
	return r.findAccount(ctx, row.Payer, accepted), nil
}

// findAccount looks up the account that a payer had at acceptance, because its alias may lead to another one now. accepted may be nil.
func (r Reviewer) findAccount(ctx context.Context, payer contract.Party, accepted *contract.BatchPayer) ams.Outcome[ams.Party] {
	if accepted != nil && accepted.Account == "" {
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "the payer had no account when the batch was accepted")
	}
	found := amscall.FindParty(ctx, r.System, payer)
	if today, _ := found.Value(); accepted == nil || string(today.Account) == accepted.Account {
		return found
	}
	return amscall.FindParty(ctx, r.System, contract.Party{Type: "ACCOUNT_ID", ID: accepted.Account})
}
