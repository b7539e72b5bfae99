package submission

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/platform/retry"
)

// These begin the names of entries in a member's journal, which end with its reference and the digest of the provider's. An operation
// keeps only the reference of its first success, so each further debit gets an entry, and so does each credit of the whole amount.
const (
	entryDebit  = "debit "
	entryCredit = "credit "
	// entryUntraced means that a restore has lost which sums were debited for the payout's submission.
	entryUntraced = "untraced "
)

// notedReferences returns the digests in the entries of one kind.
func notedReferences(kind string, o *payment.Operation, entries []sdk.JournalEntry) map[string]bool {
	references := map[string]bool{}
	for _, entry := range entries {
		if reference, isOfKind := strings.CutPrefix(entry.Name, kind+o.Reference+" "); isOfKind {
			references[reference] = true
		}
	}
	return references
}

// wasDebitedTwice reports whether the provider has reported a member as paid under two of its references.
func wasDebitedTwice(o *payment.Operation, entries []sdk.JournalEntry) bool {
	references := notedReferences(entryDebit, o, entries)
	if o.Notice != nil && o.Notice.ProviderReference != "" {
		references[digest([]byte(o.Notice.ProviderReference))] = true
	}
	return len(references) > 1
}

func wasCreditedTwice(o *payment.Operation, entries []sdk.JournalEntry) bool {
	references := notedReferences(entryCredit, o, entries)
	delete(references, digest(nil))
	return len(references) > 1
}

func wasCredited(o *payment.Operation, entries []sdk.JournalEntry) bool {
	return len(notedReferences(entryCredit, o, entries)) > 0
}

// note records a debit or a credit in the journal of a payout, up to a few of each.
func (q *Queue) note(ctx context.Context, to payout, kind, reference string, h *handling) error {
	const most = 3
	name := kind + to.operation.Reference + " " + digest([]byte(reference))
	if h.preview {
		h.draftEntry(to.operation, name)
		return nil
	}
	hasLeftEngine := to.view.Key == 0
	if hasLeftEngine || len(notedReferences(kind, to.operation, to.view.Journal)) >= most {
		return nil
	}
	entry := sdk.Append{Instance: to.view.Key, Name: name, Unique: true, Variables: map[string]string{"providerReference": reference}}
	_, _, err := q.on.Engine.AppendJournal(ctx, entry)
	return err
}

// creditBack records a credit of a payout's whole amount, which also ends the wait of its debit.
func (q *Queue) creditBack(ctx context.Context, to payout, reference string, h *handling) error {
	if to.operation.Member.Debit.Booked && !h.preview {
		if err := q.signalDebit(ctx, to, payment.DebitCredited, ""); err != nil {
			return err
		}
	}
	return q.note(ctx, to, entryCredit, reference, h)
}

// holdDebit journals the debit of a rejected member. It is listed first, so that no wait is without an end.
func (q *Queue) holdDebit(ctx context.Context, to payout, reference string) error {
	if err := q.heldDebits.add(ctx, q, to.operation.Reference, heldDebit{to.operation.Reference, reference}); err != nil {
		return err
	}
	return q.signalDebit(ctx, to, payment.DebitBooked, "")
}

// signalDebit appends an event once for each id.
func (q *Queue) signalDebit(ctx context.Context, to payout, event payment.DebitEvent, id string) error {
	if to.view.Key == 0 { // The payment has left the engine, and only the reconciliation compares it.
		return nil
	}
	return q.signal(ctx, to, debitEntry(to.operation, event, id), &payment.SubmissionUpdate{Debit: event})
}

func debitEntry(o *payment.Operation, event payment.DebitEvent, id string) string {
	return "debit " + string(event) + " " + digest([]byte(o.Reference+" "+id))
}

// peek returns the payout that a push is about, without its journal. It also finds one that has left the engine.
func (q *Queue) peek(ctx context.Context, push rail.Push, h *handling) (found payout, err error) {
	_, err = q.callbacks.Apply(ctx, q.on, push, func(p *payment.Payment, o *payment.Operation) bool {
		found = payout{payment: p, operation: o}
		return false
	})
	return h.withDraft(found), err
}

// withJournal adds the journal to a payout from [Queue.peek].
func (q *Queue) withJournal(ctx context.Context, to payout, h *handling) (payout, error) {
	found, err := q.look(ctx, candidate{Reference: to.operation.Reference, Key: entry.KeyOf(to.payment.Terms)})
	to.view = found.view
	return h.withDraft(to), err
}

// draft is what a preview would have added to a member's journal.
type draft struct {
	notice  *payment.Result
	entries []sdk.JournalEntry
}

func (h *handling) changeDraft(o *payment.Operation, change func(*draft)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.drafts == nil {
		h.drafts = map[string]draft{}
	}
	d := h.drafts[o.Reference]
	change(&d)
	h.drafts[o.Reference] = d
}

func (h *handling) draftEntry(o *payment.Operation, name string) {
	h.changeDraft(o, func(d *draft) { d.entries = append(d.entries, sdk.JournalEntry{Name: name}) })
}

func (h *handling) draftNotice(o *payment.Operation, notice *payment.Result) {
	if o.IsNews(notice) {
		h.changeDraft(o, func(d *draft) { d.notice = notice })
	}
}

func (h *handling) withDraft(to payout) payout {
	if to.operation == nil || !h.preview {
		return to
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	d := h.drafts[to.operation.Reference]
	if to.operation.IsNews(d.notice) {
		to.operation = new(*to.operation)
		to.operation.Notice = d.notice
	}
	to.view.Journal = slices.Concat(to.view.Journal, d.entries)
	return to
}

// heldDebit is the debit of a rejected member, which waits for its credit.
type heldDebit struct {
	Reference         string `json:"reference"`
	ProviderReference string `json:"providerReference,omitempty"`
}

const (
	// creditDays are the further banking days that a debit waits. The credit may be on the next day's statement, which comes a day later.
	creditDays     = 2
	heldDebitsPoll = 5 * time.Minute
)

// watchHeldDebits puts each member in doubt whose credit has not come. Time alone never pays it.
func (q *Queue) watchHeldDebits(ctx context.Context, calendar rail.Calendar) {
	// The first pause lets the mailbox read the credits that have come while the node was down.
	for ended := 0; retry.Sleep(ctx, heldDebitsPoll); {
		all, err := q.heldDebits.read(ctx, q)
		for err == nil && ended < len(all) && q.on.Now().After(calendar.EndOfBankingDay(q.heldDebits.since(all[ended]), creditDays)) {
			if err = q.endWait(ctx, all[ended]); err == nil {
				ended++
			}
		}
		if err != nil && ctx.Err() == nil {
			q.on.Log.Warn("the debits of rejected payouts cannot be checked yet", "error", err)
		}
	}
}

func (q *Queue) endWait(ctx context.Context, d heldDebit) error {
	if err := restored.Check(ctx, q.on.Engine, time.Time{}); err != nil {
		return err
	}
	to, err := q.find(ctx, d.Reference, &handling{})
	if err != nil || to.operation == nil || !wasReportedRejected(to.operation) {
		return err
	}
	switch {
	case !wasCredited(to.operation, to.view.Journal):
		return errors.Join(q.signalDebit(ctx, to, payment.DebitOverdue, ""), q.reportPaidElsewhere(ctx, to))
	case to.operation.Member.Debit.Booked: // Two nodes may have read the debit and its credit at the same time.
		return q.signalDebit(ctx, to, payment.DebitCredited, "")
	}
	return nil
}

// reportPaidElsewhere opens an exception if a further attempt has completed the payment, whose status then cannot show the doubt.
func (q *Queue) reportPaidElsewhere(ctx context.Context, to payout) error {
	paid := payment.Returnable(to.payment)
	if paid == nil || paid.Reference == to.operation.Reference || to.operation.Member.Debit.Matches > 0 {
		return nil
	}
	const problem = "the payout was rejected and paid by a further attempt, but its debit was not credited back, so it may be paid twice"
	return q.keep(ctx, rail.File{Name: "the debit of " + to.operation.Reference}, Exception{Reason: problem})
}

// find returns a payout with its journal. Its operation is nil if the rail has no such payout.
func (q *Queue) find(ctx context.Context, reference string, h *handling) (payout, error) {
	to, err := q.peek(ctx, rail.Push{Reference: reference}, h)
	if err != nil || to.operation == nil {
		return to, err
	}
	return q.withJournal(ctx, to, h)
}
