package executor

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// quote looks up a leg at a rail that agrees on terms.
func (r railPlace) quote(ctx context.Context, quoter rail.Quoter, l *payment.Leg, stage rail.Stage) lookedUp {
	p := r.payment
	op := rail.Operation{Kind: railKind(l), Party: l.Party, Amount: l.Amount, Payment: describePayment(r.delivery, l.Rail, rail.StageQuoting)}
	op.Amount.Minor -= l.Markup.Minor
	op.Payment.Attempt = max(slices.Index(p.Terms.Route, l.Rail), 0)
	// Screening comes before the payee's institution learns of the payment, and a review may outlast a quote.
	deferred := op.Kind == rail.Payout && (p.AwaitsHooks() || payment.Unpriced(p) || stage == rail.StageScreening)
	op = withInstruction(op, p, l)
	if !deferred && r.payer != nil { // a quote has the account holder's name, and its repeat must have the same
		payer := r.payer()
		op.Instruction.Payer.Name = cmp.Or(payer.Name, op.Instruction.Payer.Name)
		deferred = payer.State != rail.Done
	}
	if deferred {
		op.Payment.Stage = rail.StageScreening
	}
	if payment.Unpriced(p) {
		op.Payment.Stage = rail.StagePricing
	}
	ctx, cancel := context.WithTimeout(ctx, p.Terms.Timeout())
	defer cancel()
	quote, answer := quoter.Quote(ctx, op)
	found := lookedUp{Result: answer, quoting: quote.Institution != ""}
	found.Name, found.Institution, found.Deferred = shorten(quote.Name), shorten(quote.Institution), deferred
	found.Quoted, found.Markup, found.Cost = quote.Fee, l.Markup, quote.Cost
	if answer.State == rail.Pending && payment.Age(p.Draft.Since, r.Now) < r.traits(ctx).MaxPending {
		found.pending = cmp.Or(quote.Wait, time.Second)
	}
	if answer.State != rail.Done || deferred {
		return found
	}
	markup, fits := payment.MarkupFor(p, op.Amount, cmp.Or(quote.Amount, op.Amount))
	if !fits {
		reason := "the quote has a fee or a commission, which a payment with several rails or with an exchange cannot have. " +
			"A commission also needs a fee account"
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: reason}
		return found
	}
	found.Markup = markup
	return found
}

// stageOf says why an operation is sent or queried.
func stageOf(d *delivery, o *payment.Operation) rail.Stage {
	switch {
	case !o.Unresolved() || o.Waiting() || o.Disputed || d.payment.Restore != nil:
		return rail.StageVerifying
	case o.Decision != nil:
		return rail.StageDeciding
	case o.State == payment.Pending:
		return rail.StageAccepted
	}
	return rail.StageSending
}

func describePayment(d *delivery, railID string, stage rail.Stage) *rail.Payment {
	p := d.payment
	memos := payment.MemosOf(d.Entries, railID)
	d.put.mu.Lock()
	defer d.put.mu.Unlock()
	for _, memo := range d.put.list { // an earlier call of this delivery has put them, so the journal lacks them
		if memo.Rail == railID {
			memos[memo.Name] = memo
		}
	}
	return &rail.Payment{
		ID: p.Terms.TransactionID, Journal: d.Owner, Payer: p.Terms.Payer, RefundOf: p.Terms.RefundOf, Details: p.Terms.Details, Stage: stage,
		Now: time.UnixMilli(d.Now), AcceptedAt: time.UnixMilli(payment.DueAt(p)), RestoredAt: payment.RestoredAt(d.Entries),
		Memos: &railMemos{Memos: memos, rail: railID, delivery: d}, Target: payment.Target(p.Terms),
	}
}

// decline tells the payer's rail that the payment has failed before its collection.
func decline(ctx context.Context, d *delivery, v Verdict) {
	p := d.payment
	failed := v.Rejection != nil || d.step == contract.StepSettle && v.Wait == nil
	if !failed || d.Rails == nil || !payment.Uncollected(p) || !p.Closed() {
		return
	}
	payer := p.Leg(payment.PayerLeg)
	r, _ := d.Rails(payer.Place)
	quoter, quotes := r.(rail.Quoter)
	if !quotes {
		return
	}
	why := p.Status().Code
	if v.Rejection != nil {
		why = v.Rejection.Code
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	defer contained{delivery: d}.recover(new(rail.Result))
	op := rail.Operation{Kind: rail.Collect, Party: payer.Party, Amount: payer.Amount}
	op.Payment = describePayment(d, payer.Rail, rail.StageVerifying)
	quoter.Decline(ctx, op, why)
}

// putMemos are the memos that the rails have put during one delivery.
type putMemos struct {
	mu   sync.Mutex
	list []payment.Memo
}

// railMemos implements rail.Memos for one call.
type railMemos struct {
	payment.Memos
	rail     string
	delivery *delivery
}

// Put implements rail.Memos.
func (m *railMemos) Put(name string, value any) {
	text, err := json.Marshal(value)
	if err != nil {
		m.delivery.warn("a rail's memo cannot be encoded", "memo", name, "error", err)
		return
	}
	memo := payment.Memo{Rail: m.rail, Name: name, Value: text, At: time.UnixMilli(m.delivery.Now)}
	m.Memos[name] = memo
	put := &m.delivery.put
	put.mu.Lock()
	defer put.mu.Unlock()
	put.list = append(put.list, memo)
}

// withNotes adds the memos and the claims of the delivery to its report.
func withNotes(d *delivery, v Verdict) Verdict {
	if len(d.put.list) == 0 && len(d.claims) == 0 {
		return v
	}
	if v.Report == nil {
		v.Report = &payment.Report{Step: d.Step, Blocked: d.payment.Blocked}
	}
	v.Report.Memos, v.Report.Claims = d.put.list, d.claims
	return v
}
