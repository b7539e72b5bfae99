package ledger

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// Fund adds money from outside the hub, such as a deposit, to a customer's account. It is posted like an opening balance, so the
// clearing account still shows only payments. A reference funds once; with another account or amount it is CodeReferenceConflict.
// The error is an ams.Rejection, or means that the outcome is unknown and the call can be repeated.
func (l *Ledger) Fund(ctx context.Context, reference string, id ams.Account, amount money.Amount) error {
	op := operation{reference: fundingReference(reference), operation: operationOpen, body: fmt.Sprintf("%s to account %q", amount, id)}
	if err := op.reference.Check(); err != nil || reference == "" || !amount.IsPositive() {
		return *rejection(ams.CodeInvalidRequest, "funding needs a positive amount and a reference of at most %d bytes", ams.MaxReference-len("fund:"))
	}
	reads := &readSet{References: []ams.Reference{op.reference}, Accounts: []ams.Account{id, ams.Account(opening + string(amount.Currency))}}
	// Unlike once, this stores no rejection: the same deposit can be entered again after the account is unblocked.
	return enqueue(ctx, l, false, reads, func(b *batch) (none ams.Outcome[ams.Receipt], _ error) {
		known, err := b.find(op.reference)
		if err != nil {
			return none, err
		}
		if known != nil {
			b.found = true
			return known.replay(op), nil
		}
		to, err := b.customer(id)
		if err != nil {
			return none, err
		}
		if no := b.usable(id, to, amount); no != nil {
			return refused(*no), nil
		}
		from, err := b.internal(opening, amount.Currency)
		if err != nil {
			return none, err
		}
		does, no := movable(from, to, amount)
		if no != nil {
			return refused(*no), nil
		}
		op.account, op.amount, op.at = id, amount, b.now
		b.record(&op)
		b.post(op.seq, does)
		return ams.Done(op.receipt()), nil
	}).Err()
}

func fundingReference(reference string) ams.Reference { return ams.Reference("fund:" + reference) }

// Customers returns up to limit customer accounts whose names sort after a name, with their aliases and without their holds.
func (l *Ledger) Customers(ctx context.Context, after ams.Account, limit int) ([]AccountState, error) {
	var accounts []AccountState
	_, err := collect(ctx, l.reads, func(rows *sql.Rows) (none struct{}, _ error) {
		var s AccountState
		var alias ams.PartyID
		var currency money.Currency
		var attributes []byte
		err := rows.Scan(
			&s.Account, &s.Holder, &currency, &s.Standing, &s.Ledger.Minor, &s.Held.Minor, &alias.Type, &alias.Identifier, &alias.SubID, &attributes,
		)
		if err == nil && attributes != nil {
			err = json.Unmarshal(attributes, &s.Attributes)
		}
		if err != nil {
			return none, err
		}
		if len(accounts) == 0 || accounts[len(accounts)-1].Account != s.Account {
			s.Available.Minor = s.Ledger.Minor - s.Held.Minor
			s.Ledger.Currency, s.Held.Currency, s.Available.Currency = currency, currency, currency
			accounts = append(accounts, s)
		}
		if last := &accounts[len(accounts)-1]; alias.Type != "" {
			last.Aliases = append(last.Aliases, alias)
		}
		return none, nil
	}, `SELECT a.id, a.holder, a.currency, a.standing, a.balance, a.held,
		coalesce(s.type, ''), coalesce(s.identifier, ''), coalesce(s.sub_id, ''), (SELECT attributes FROM account_attributes WHERE account = a.id)
		FROM (SELECT * FROM accounts WHERE kind = 'CUSTOMER' AND id > ? ORDER BY id LIMIT ?) a LEFT JOIN aliases s ON s.account = a.id
		ORDER BY a.id, s.type, s.identifier, s.sub_id`, after, limit)
	if err != nil {
		return nil, fmt.Errorf("list accounts: %w", err)
	}
	return accounts, nil
}
