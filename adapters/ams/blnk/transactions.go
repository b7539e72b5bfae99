package blnk

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/wire"
)

// The statuses of transactions. A hold stays INFLIGHT for ever: its children say what became of it.
const (
	statusInflight = "INFLIGHT"
	statusApplied  = "APPLIED"
	statusVoid     = "VOID"
)

// The codes of refusals. Any other code says nothing about the money.
const (
	codeInvalid      = "TXN_VALIDATION_ERROR"
	codeInsufficient = "TXN_INSUFFICIENT_FUNDS"
	codeDuplicate    = "TXN_DUPLICATE_REFERENCE"
	codeCommitted    = "TXN_ALREADY_COMMITTED"
	codeVoided       = "TXN_ALREADY_VOIDED"
)

// transaction is one as Blnk shows it.
type transaction struct {
	ID          string      `json:"transaction_id"`
	Parent      string      `json:"parent_transaction"`
	Reference   string      `json:"reference"`
	Source      string      `json:"source"`
	Destination string      `json:"destination"`
	Currency    string      `json:"currency"`
	Status      string      `json:"status"`
	Amount      json.Number `json:"precise_amount"`
	Precision   int64       `json:"precision"`
	CreatedAt   time.Time   `json:"created_at"`
	Meta        struct {
		Payhub string `json:"payhub"`
	} `json:"meta_data"`
}

// request is a transaction to be made.
type request struct {
	Amount      *big.Int          `json:"precise_amount"`
	Precision   int64             `json:"precision"`
	Reference   string            `json:"reference"`
	Source      string            `json:"source"`
	Destination string            `json:"destination"`
	Currency    string            `json:"currency"`
	Description string            `json:"description"`
	Inflight    bool              `json:"inflight"`
	Overdraft   bool              `json:"allow_overdraft"`
	SkipQueue   bool              `json:"skip_queue"`
	Meta        map[string]string `json:"meta_data"`
}

// request makes the transaction of a move: of a hold, a credit or a reversal.
func (c *core) request(m guard.Move) request {
	r := request{
		Amount: c.precise(m.Amount).Num(), Precision: c.precision(m.Amount.Currency), Reference: string(m.Reference),
		Source: string(m.Account), Destination: c.options.Clearing,
		Currency: string(m.Amount.Currency), Description: "payhub " + string(m.Operation), SkipQueue: true, Meta: map[string]string{"payhub": string(m.Operation)},
	}
	r.Inflight = m.Operation == ams.OperationHold
	if m.Operation == ams.OperationCredit || m.Operation == ams.OperationReverse && m.TargetOperation == ams.OperationBook {
		r.Source, r.Destination, r.Overdraft = r.Destination, r.Source, true
	}
	return r
}

// Do carries a move out.
func (c *core) Do(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	if m.Operation == ams.OperationBook || m.Operation == ams.OperationRelease {
		return c.end(ctx, m)
	}
	looked := c.balance(ctx, m.Account)
	return then(looked, func(b balance) ams.Outcome[time.Time] {
		if b.Currency != string(m.Amount.Currency) {
			return ams.Rejected[time.Time](ams.CodeCurrencyMismatch, "balance %q is in %s, not %s", m.Account, b.Currency, m.Amount.Currency)
		}
		if !c.precise(m.Amount).IsInt() {
			return ams.Rejected[time.Time](ams.CodeInvalidRequest, "%s cannot be stored at precision %d", m.Amount, c.options.Precision)
		}
		return c.record(ctx, m)
	})
}

// record makes the transaction of a move.
func (c *core) record(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	body := c.request(m)
	body.Description = cmp.Or(ams.InstructionOf(ctx).Description, body.Description)
	reply, err := c.write(ctx, http.MethodPost, "/transactions", body)
	if err != nil {
		return failed(err)
	}
	f := parseFailure(reply)
	told := fmt.Errorf("blnk returned %d to %s %s: %s", reply.Status, m.Operation, m.Reference, f.Text())
	switch {
	case reply.Status == http.StatusCreated || reply.Status == http.StatusOK:
		return made(m, reply)
	case f.Detail.Code == codeDuplicate:
		return c.repeated(ctx, m, told)
	case f.Detail.Code == codeInsufficient:
		return c.fence(ctx, m, f)
	case f.Detail.Code == codeInvalid:
		return ams.Rejected[time.Time](ams.CodeInvalidRequest, "%s", told)
	case reply.Status == http.StatusUnauthorized || reply.Status == http.StatusForbidden:
		return ams.NotSent[time.Time](fmt.Errorf("%w (check the key)", told))
	default:
		return ams.Unknown[time.Time](told)
	}
}

// made reads the answer to a transaction that was taken. One that is only queued has not happened.
func made(m guard.Move, reply wire.Reply) ams.Outcome[time.Time] {
	var t transaction
	if err := json.Unmarshal(reply.Body, &t); err != nil {
		return ams.Unknown[time.Time](fmt.Errorf("blnk's response cannot be read: %w", err))
	}
	want := statusApplied
	if m.Operation == ams.OperationHold {
		want = statusInflight
	}
	if t.Reference != string(m.Reference) || t.Status != want {
		return ams.Unknown[time.Time](fmt.Errorf("requested %s as %s, blnk returned %q as %s", m.Reference, want, t.Reference, t.Status))
	}
	return ams.Done(t.CreatedAt)
}

func failed(err error) ams.Outcome[time.Time] {
	if wire.IsNotSent(err) {
		return ams.NotSent[time.Time](err)
	}
	return ams.Unknown[time.Time](err)
}

// find reads a transaction by its reference.
func (c *core) find(ctx context.Context, r ams.Reference) (transaction, bool, error) {
	if strings.Contains(string(r), "/") { // Blnk has no route for it, escaped or not
		found, err := filter[transaction](ctx, c, "transactions", query{Filters: []condition{is("reference", string(r))}, Limit: 1})
		if len(found) == 0 {
			return transaction{}, false, err
		}
		return found[0], true, err
	}
	return ask[transaction](ctx, c, http.MethodGet, "/transactions/reference/"+url.PathEscape(string(r)), nil)
}

// fenced marks a transaction that only takes a reference.
const fenced = "fence"

// repeated says what it means that the reference was taken.
func (c *core) repeated(ctx context.Context, m guard.Move, told error) ams.Outcome[time.Time] {
	t, found, err := c.find(ctx, m.Reference)
	if err != nil || !found {
		return ams.Unknown[time.Time](fmt.Errorf("%w, and it cannot be read (%v)", told, err))
	}
	amount, err := c.amount(t)
	switch {
	case t.Meta.Payhub == fenced:
		return ams.Rejected[time.Time](ams.CodeInsufficientFunds, "%s was rejected before", m.Reference)
	case err != nil:
		return ams.Unknown[time.Time](err)
	case amount != m.Amount || t.Meta.Payhub != string(m.Operation):
		return ams.Rejected[time.Time](ams.CodeReferenceConflict, "%s; it is %s of %s", told, t.Meta.Payhub, amount)
	default:
		return ams.Done(t.CreatedAt)
	}
}

// fence takes the reference of a move that was refused, so that no copy of it has an effect later. When a copy was quicker, it is
// that one which counts.
func (c *core) fence(ctx context.Context, m guard.Move, f failure) ams.Outcome[time.Time] {
	r := c.request(m)
	r.Source, r.Destination, r.Overdraft, r.Inflight, r.Amount = "@payhub-fence", "@payhub-fenced", true, true, big.NewInt(1)
	r.Description, r.Meta = "payhub fence", map[string]string{"payhub": fenced}
	reply, err := c.write(ctx, http.MethodPost, "/transactions", r)
	if err != nil {
		return ams.Unknown[time.Time](fmt.Errorf("%s, and the reference could not be fenced: %w", f.Text(), err))
	}
	var t transaction
	switch {
	case parseFailure(reply).Detail.Code == codeDuplicate:
		return c.repeated(ctx, m, fmt.Errorf("%s", f.Text()))
	case reply.Status != http.StatusCreated && reply.Status != http.StatusOK, json.Unmarshal(reply.Body, &t) != nil:
		return ams.Unknown[time.Time](fmt.Errorf("%s, and the reference could not be fenced: %s", f.Text(), parseFailure(reply).Text()))
	}
	// The fence stands; what it keeps inflight between payhub's own balances only looks better when it is gone.
	_, _ = c.write(ctx, http.MethodPut, "/transactions/inflight/"+url.PathEscape(t.ID), map[string]any{"status": "void", "skip_queue": true})
	return ams.Rejected[time.Time](ams.CodeInsufficientFunds, "%s", f.Text())
}

// end commits or voids a hold.
func (c *core) end(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	hold, found, err := c.find(ctx, m.Target)
	if err != nil {
		return ams.NotSent[time.Time](err)
	}
	if !found || hold.Meta.Payhub != string(ams.OperationHold) {
		return ams.Rejected[time.Time](ams.CodeHoldNotFound, "there is no inflight transaction %s", m.Target)
	}
	if m.Operation == ams.OperationBook {
		return c.update(ctx, m, hold, map[string]any{"status": "commit", "skip_queue": true}, codeCommitted, codeVoided, ams.CodeHoldReleased)
	}
	return c.update(ctx, m, hold, map[string]any{"status": "void", "skip_queue": true}, codeVoided, codeCommitted, ams.CodeHoldBooked)
}

// update ends an inflight transaction. again is the code that says that it was ended so before, other that it was ended otherwise.
func (c *core) update(ctx context.Context, m guard.Move, hold transaction, body map[string]any, again, other string, no ams.Code) ams.Outcome[time.Time] {
	reply, err := c.write(ctx, http.MethodPut, "/transactions/inflight/"+url.PathEscape(hold.ID), body)
	if err != nil {
		return failed(err)
	}
	f := parseFailure(reply)
	told := fmt.Errorf("blnk returned %d to %s %s: %s", reply.Status, m.Operation, m.Target, f.Text())
	switch {
	case reply.Status == http.StatusOK || reply.Status == http.StatusCreated:
		var t transaction
		if err := json.Unmarshal(reply.Body, &t); err != nil || t.Status != statusApplied && t.Status != statusVoid {
			return ams.Unknown[time.Time](fmt.Errorf("blnk accepted %s and did not confirm it: %s", m.Operation, t.Status))
		}
		return ams.Done(t.CreatedAt)
	case f.Detail.Code == again:
		return ams.Done(time.Time{})
	case f.Detail.Code == other:
		return ams.Rejected[time.Time](no, "%s", told)
	case reply.Status == http.StatusUnauthorized || reply.Status == http.StatusForbidden:
		return ams.NotSent[time.Time](fmt.Errorf("%w (check the key)", told))
	default:
		return ams.Unknown[time.Time](told)
	}
}

// children are the commits and voids of a hold.
func (c *core) children(ctx context.Context, parent string) ([]transaction, error) {
	return all[transaction](ctx, c, is("parent_transaction", parent))
}

// Trace looks for the effect of a move: for the transaction of its reference, or for the child of its hold.
func (c *core) Trace(ctx context.Context, m guard.Move) ams.Outcome[bool] {
	own := m.Operation != ams.OperationBook && m.Operation != ams.OperationRelease
	reference := m.Target
	if own {
		reference = m.Reference
	}
	t, found, err := c.find(ctx, reference)
	switch {
	case err != nil:
		return ams.NotSent[bool](err)
	case !found, own && t.Meta.Payhub != string(m.Operation):
		return ams.Done(false)
	case own:
		if amount, err := c.amount(t); m.Admitted && (err != nil || amount != m.Amount) { // a restore may have lost the first request
			return ams.NotSent[bool](fmt.Errorf("%w: blnk has %s for another amount than %s", amscall.ErrOtherEffect, m.Reference, m.Amount))
		}
		return ams.Done(true)
	}
	children, err := c.children(ctx, t.ID)
	if err != nil {
		return ams.NotSent[bool](err)
	}
	has := func(status string) bool {
		return slices.ContainsFunc(children, func(t transaction) bool { return t.Status == status })
	}
	if m.Operation == ams.OperationBook {
		return ams.Done(has(statusApplied))
	}
	return ams.Done(has(statusVoid) && !has(statusApplied))
}

// Statement lists what was applied to a balance. Blnk numbers nothing, so a line's number is the time of its transaction in
// microseconds; balances are summed up from the first one.
func (c *core) Statement(ctx context.Context, request ams.StatementRequest) ams.Outcome[ams.Statement] {
	return then(c.balance(ctx, request.Account), func(b balance) ams.Outcome[ams.Statement] {
		var rows []transaction
		for _, side := range []string{"source", "destination"} {
			found, err := all[transaction](ctx, c, is(side, b.ID), is("status", statusApplied))
			if err != nil {
				return ams.NotSent[ams.Statement](err)
			}
			rows = append(rows, found...)
		}
		slices.SortFunc(rows, func(x, y transaction) int { return x.CreatedAt.Compare(y.CreatedAt) })
		page := ams.Statement{Account: request.Account}
		sum := money.Amount{Currency: money.Currency(b.Currency)}
		for _, t := range rows {
			line, err := c.line(t, b)
			if err != nil {
				return ams.NotSent[ams.Statement](err)
			}
			sum.Minor += line.Amount.Minor
			line.Balance = sum
			if line.Sequence <= request.After {
				continue
			}
			if page.More = len(page.Lines) == request.Limit; page.More {
				break
			}
			if line, err = c.byHold(ctx, t, line); err != nil {
				return ams.NotSent[ams.Statement](err)
			}
			page.Lines = append(page.Lines, line)
		}
		return ams.Done(page)
	})
}

// line is a transaction on the statement of a balance.
func (c *core) line(t transaction, b balance) (ams.Line, error) {
	amount, err := c.amount(t)
	if err != nil {
		return ams.Line{}, err
	}
	line := ams.Line{Sequence: t.CreatedAt.UnixMicro(), At: t.CreatedAt, Reference: ams.Reference(t.Reference), Operation: ams.Operation(t.Meta.Payhub), Amount: amount}
	if t.Source == b.ID {
		line.Amount = amount.Neg()
	}
	return line, nil
}

// byHold names the line of a commit by its hold. That takes a request, so it is done for the lines of the page alone.
func (c *core) byHold(ctx context.Context, t transaction, line ams.Line) (ams.Line, error) {
	if t.Parent != "" && strings.HasPrefix(t.Parent, "txn") {
		hold, found, err := ask[transaction](ctx, c, http.MethodGet, "/transactions/"+url.PathEscape(t.Parent), nil)
		if err != nil {
			return line, err
		}
		if found && hold.Meta.Payhub == string(ams.OperationHold) {
			line.Reference, line.Operation = ams.Reference(hold.Reference), ams.OperationHold
		}
	}
	return line, nil
}
