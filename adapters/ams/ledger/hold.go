package ledger

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// Hold reserves an amount of a customer's account.
func (l *Ledger) Hold(ctx context.Context, request ams.HoldRequest) ams.Outcome[ams.Receipt] {
	if no := positive(ams.OperationHold, request.Amount); no != nil {
		return refused(*no)
	}
	op := operation{
		reference: request.Reference, operation: ams.OperationHold,
		body:  fmt.Sprintf("%s of account %q", request.Amount, request.Account),
		reads: &readSet{References: []ams.Reference{request.Reference}, Accounts: []ams.Account{request.Account}},
	}
	return l.once(ctx, op, func(b *batch) (effect, *ams.Rejection, error) {
		a, err := b.customer(request.Account)
		if err != nil {
			return effect{}, nil, err
		}
		if no := b.usable(request.Account, a, request.Amount); no != nil {
			return effect{}, no, nil
		}
		if no := affordable(a, request.Amount); no != nil {
			return effect{}, no, nil
		}
		a.held.Minor += request.Amount.Minor
		b.touch(a)
		var expires int64
		if !request.Expires.IsZero() {
			expires = request.Expires.UnixMilli()
		}
		b.changes.Holds = append(b.changes.Holds, holdRow{request.Reference, a.id, request.Amount.Minor, expires})
		return effect{account: a.id, amount: request.Amount}, nil, nil
	})
}

// hold is a row of holds with the account it is on.
type hold struct {
	reference ams.Reference
	account   *account
	amount    money.Amount
	booked    money.Amount
	state     ams.State
	expires   time.Time
	endedBy   ams.Reference
}

// storedHold has the columns of holds.
type storedHold struct {
	Account                 ams.Account
	Amount, Booked, Expires int64
	State                   ams.State
	EndedBy                 ams.Reference `json:"ended_by"`
}

func (b *batch) readHold(reference ams.Reference) (h storedHold, err error) {
	if b.prefetched != nil {
		row, err := declared(b.prefetched.Holds, reference)
		if row == nil {
			return h, cmp.Or(err, sql.ErrNoRows)
		}
		return *row, nil
	}
	err = b.hold.QueryRowContext(b.ctx, reference).Scan(&h.Account, &h.Amount, &h.Booked, &h.State, &h.Expires, &h.EndedBy)
	return h, err
}

// findHold reads a hold and its account, nil when there is none.
func (b *batch) findHold(reference ams.Reference) (*hold, error) {
	row, err := b.readHold(reference)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read hold %s: %w", reference, err)
	}
	h := &hold{reference: reference, state: row.State, endedBy: row.EndedBy}
	if row.Expires != 0 {
		h.expires = fromMillis(row.Expires)
	}
	if h.account, err = b.load(row.Account); err != nil {
		return nil, err
	}
	if h.account == nil {
		return nil, fmt.Errorf("hold %s is on account %q, which is missing: the books are damaged", reference, row.Account)
	}
	h.amount.Minor, h.booked.Minor = row.Amount, row.Booked
	h.amount.Currency, h.booked.Currency = h.account.currency(), h.account.currency()
	return h, nil
}

// ended is why a hold cannot be booked or released any more, nil while it is held.
func (h *hold) ended() *ams.Rejection {
	switch h.state {
	case ams.StateBooked:
		return rejection(ams.CodeHoldBooked, "hold %s has been booked by %s", h.reference, h.endedBy)
	case ams.StateReleased:
		return rejection(ams.CodeHoldReleased, "hold %s has been released by %s", h.reference, h.endedBy)
	default:
		return nil
	}
}

// end ends a hold: its whole amount is no longer reserved.
func (b *batch) end(h *hold, state ams.State, booked money.Amount, by ams.Reference) {
	h.account.held.Minor -= h.amount.Minor
	b.touch(h.account)
	b.changes.Ended = append(b.changes.Ended, endedHold{h.reference, state, booked.Minor, by})
}
