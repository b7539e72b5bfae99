package http

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/wire"
)

// codeOperationNotFound means that no operation with the reference has been executed.
const codeOperationNotFound ams.Code = "OPERATION_NOT_FOUND"

// codeAccountLocked means that nothing was posted, and that the account will take the operation later.
const codeAccountLocked ams.Code = "ACCOUNT_LOCKED"

// rejections are the only codes that reject a write.
var rejections = []ams.Code{
	ams.CodeAccountNotFound, ams.CodeAccountClosed, ams.CodeAccountFrozen, ams.CodeCurrencyMismatch, ams.CodeInsufficientFunds,
	ams.CodeLimitExceeded, ams.CodeHoldNotFound, ams.CodeReferenceConflict,
}

// request is the body of every write.
type request struct {
	Reference ams.Reference  `json:"reference"`
	Operation ams.Operation  `json:"operation"`
	Account   ams.Account    `json:"account"`
	Amount    string         `json:"amount"`
	Currency  money.Currency `json:"currency"`
	Direction ams.Direction  `json:"direction,omitempty"`
	Hold      ams.Reference  `json:"hold,omitempty"`
	Original  ams.Reference  `json:"original,omitempty"`
	Retryable bool           `json:"retryable,omitempty"`

	Instruction contract.Instruction `json:"instruction,omitzero"`
	CustomData  json.RawMessage      `json:"customData,omitempty"`
}

// receipt describes an executed operation.
type receipt struct {
	Reference ams.Reference `json:"reference"`
	Account   ams.Account   `json:"account"`
	Amount    json.Number   `json:"amount"`
	Currency  string        `json:"currency"`
	At        time.Time     `json:"at"`
}

// check reports a receipt that is not for the move, such as the empty body of a catch-all route.
func (r receipt) check(m guard.Move) error {
	if amount, err := wire.Amount(r.Amount, r.Currency); err != nil || amount != m.Amount || r.Reference != m.Reference || r.Account != m.Account {
		return fmt.Errorf("the receipt of %s does not repeat the reference, account, amount and currency of the request", m.Reference)
	}
	return nil
}

// route returns the path and body of a move.
func (c *core) route(m guard.Move) (path string, r request) {
	r = request{Reference: m.Reference, Operation: m.Operation, Account: m.Account, Amount: m.Amount.Decimal(), Currency: m.Amount.Currency}
	// The guard lets nothing else end the hold, so a rejected booking or release must be accepted later.
	r.Retryable = m.Operation == ams.OperationBook || m.Operation == ams.OperationRelease
	switch {
	case m.Operation == ams.OperationHold && !c.DebitHolds:
		return "/holds", r
	case m.Operation == ams.OperationRelease && !c.DebitHolds:
		r.Hold = m.Target
		return "/releases", r
	case m.Operation == ams.OperationBook:
		r.Direction, r.Hold = ams.DirectionDebit, m.Target
	case m.Operation == ams.OperationHold, m.TargetOperation == ams.OperationCredit:
		r.Direction, r.Original = ams.DirectionDebit, m.Target
	default:
		r.Direction, r.Original = ams.DirectionCredit, m.Target
	}
	return "/postings", r
}

// bookedByHold reports whether the move is a booking whose money the hold has already debited. The guard asks about a booking
// only after the hold has succeeded and the booking has won the right to end it.
func (c *core) bookedByHold(m guard.Move) bool {
	return c.DebitHolds && m.Operation == ams.OperationBook
}

// Do sends a move.
func (c *core) Do(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	if c.bookedByHold(m) {
		return ams.Done(time.Time{})
	}
	if c.Stateless {
		return c.sendOnce(ctx, m)
	}
	return c.send(ctx, m)
}

func (c *core) send(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	path, body := c.route(m)
	if c.SendInstruction {
		body.Instruction = ams.InstructionOf(ctx)
	}
	if m.Operation == ams.OperationCredit {
		var err error
		if body.CustomData, err = c.customData(ctx); err != nil {
			return ams.NotSent[time.Time](err)
		}
	}
	r, err := c.call(ctx, http.MethodPost, path, body)
	switch {
	case wire.IsNotSent(err):
		return ams.NotSent[time.Time](err)
	case err != nil:
		return ams.Unknown[time.Time](err)
	}
	if p, ok := r.rejection(http.StatusUnprocessableEntity, rejections...); ok {
		return ams.Rejected[time.Time](p.Code, "%.256s", p.Message)
	}
	if _, ok := r.rejection(http.StatusUnprocessableEntity, codeAccountLocked); ok {
		return ams.NotSent[time.Time](amscall.ErrAccountLocked)
	}
	var done receipt
	if err := r.decode(&done); err != nil {
		return ams.Unknown[time.Time](err)
	}
	if err := done.check(m); err != nil {
		return ams.Unknown[time.Time](err)
	}
	return ams.Done(done.At)
}

// Trace reports whether the adapter has executed a move.
func (c *core) Trace(ctx context.Context, m guard.Move) ams.Outcome[bool] {
	if c.bookedByHold(m) {
		return ams.Done(true)
	}
	found := get(ctx, c, "/operations?reference="+url.QueryEscape(string(m.Reference)), codeOperationNotFound,
		func(r receipt) (bool, error) { return true, r.check(m) })
	if found.Kind() == ams.KindRejected {
		return ams.Done(false)
	}
	return found
}
