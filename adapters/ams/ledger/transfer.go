package ledger

import (
	"context"
	"fmt"
	"strconv"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// operationDebit is a debit of a transfer. A transfer is one row for its outcome, and one for each of its debits and credits, whose
// target is the transfer.
const operationDebit ams.Operation = "debit"

// shownAs selects the reference and the operation of a row o. The debits and credits of a transfer are shown as the transfer.
const shownAs = `CASE WHEN o.operation IN ('debit', 'credit') AND o.target <> '' THEN o.target ELSE o.reference END,
	CASE WHEN o.operation IN ('debit', 'credit') AND o.target <> '' THEN 'transfer' ELSE o.operation END`

var _ ams.Transferer = (*Ledger)(nil)

// transferEntry is one debit or credit of a transfer.
type transferEntry struct {
	ams.TransferEntry
	operation ams.Operation
}

// Transfer makes all debits and credits in one transaction, or none.
func (l *Ledger) Transfer(ctx context.Context, request ams.TransferRequest) ams.Outcome[ams.Receipt] {
	var entries []transferEntry
	for _, e := range request.Debits {
		entries = append(entries, transferEntry{e, operationDebit})
	}
	for _, e := range request.Credits {
		entries = append(entries, transferEntry{e, ams.OperationCredit})
	}
	if no := balanced(entries); no != nil {
		return refused(*no)
	}
	op := operation{
		reference: request.Reference, operation: ams.OperationTransfer, body: fmt.Sprintf("from %q to %q", request.Debits, request.Credits),
		reads: &readSet{References: []ams.Reference{request.Reference}},
	}
	for _, e := range entries {
		op.reads.Accounts = append(op.reads.Accounts, e.Account, clearingOf(e.Amount))
	}
	return l.once(ctx, op, func(b *batch) (effect, *ams.Rejection, error) {
		movements, no, err := b.checkTransfer(entries)
		if no != nil || err != nil {
			return effect{}, no, err
		}
		for i, e := range entries {
			row := operation{
				reference: request.Reference + ams.Reference("/"+strconv.Itoa(i+1)), operation: e.operation,
				account: e.Account, amount: e.Amount, target: request.Reference, at: b.now,
			}
			b.record(&row)
			b.post(row.seq, movements[i])
		}
		return effect{account: entries[0].Account, amount: entries[0].Amount}, nil, nil
	})
}

// balanced rejects a transfer whose debits differ from its credits in a currency.
func balanced(entries []transferEntry) *ams.Rejection {
	if len(entries) == 0 {
		return rejection(ams.CodeInvalidRequest, "transfer: it has no entries")
	}
	sums := map[money.Currency]money.Amount{}
	for _, e := range entries {
		if no := positive(ams.OperationTransfer, e.Amount); no != nil {
			return no
		}
		if e.operation == operationDebit {
			e.Amount = e.Amount.Neg()
		}
		sum, err := e.Amount.Add(money.Amount{Minor: sums[e.Amount.Currency].Minor, Currency: e.Amount.Currency})
		if err != nil {
			return rejection(ams.CodeLimitExceeded, "transfer: %s", err)
		}
		sums[e.Amount.Currency] = sum
	}
	for _, e := range entries {
		if sum := sums[e.Amount.Currency]; sum.Minor != 0 {
			return rejection(ams.CodeInvalidRequest, "transfer: the credits differ from the debits by %s", sum)
		}
	}
	return nil
}

// checkTransfer returns the movement of each entry, through clearing, and changes nothing. An account may have several entries.
func (b *batch) checkTransfer(entries []transferEntry) ([]effect, *ams.Rejection, error) {
	var movements []effect
	totals := map[transferEntry]int64{}
	for _, e := range entries {
		customer, err := b.customer(e.Account)
		if err != nil {
			return nil, nil, err
		}
		if no := b.usable(e.Account, customer, e.Amount); no != nil {
			return nil, no, nil
		}
		scheme, err := b.internal(clearing, e.Amount.Currency)
		if err != nil {
			return nil, nil, err
		}
		side := transferEntry{ams.TransferEntry{Account: e.Account}, e.operation}
		totals[side] += e.Amount.Minor // balanced has shown that all debits together fit
		total := money.Amount{Minor: totals[side], Currency: e.Amount.Currency}
		from, to := scheme, customer
		if e.operation == operationDebit {
			from, to = customer, scheme
			if no := affordable(customer, total); no != nil {
				return nil, no, nil
			}
		}
		if _, no := movable(from, to, total); no != nil {
			return nil, no, nil
		}
		movements = append(movements, effect{amount: e.Amount, from: from, to: to})
	}
	return movements, nil, nil
}
