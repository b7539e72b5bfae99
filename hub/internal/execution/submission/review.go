package submission

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// The outcomes that are no state of a result.
const (
	contradicted = "contradicted"
	creditedBack = "creditedBack"
	awaitsCredit = "awaitsCredit"
	knownReturn  = "knownReturn"
)

const otherPayee = "the provider has paid another account than the one that was sent to it"

// review decides what a result means beside the provider's earlier ones. It replaces the result with what the payout is to get.
type review struct {
	*Queue
	h  *handling
	to payout
	op rail.Operation
	// isBooked is as in rail.Response, and payee as in rail.Push.
	isBooked bool
	payee    string
	// wasSuccess is true if the provider has said Done, even if with another amount.
	wasSuccess bool

	// result is the zero value if the payout gets nothing. outcome is the key in outcomeTexts, if that is not the result's state.
	result  rail.Result
	outcome string
}

func wasReportedPaid(o *payment.Operation) bool {
	return o.Notice != nil && o.Notice.Finding == payment.FoundDone
}

func wasReportedRejected(o *payment.Operation) bool {
	report := payment.ReportOn(o)
	return report != nil && report.Finding == payment.FoundRejected
}

func (r *review) run(ctx context.Context) (err error) {
	switch o := r.to.operation; {
	case r.result.State == rail.Done:
		err = r.reviewSuccess(ctx)
	case r.result.State == rail.Returned:
		err = r.reviewReturn(ctx)
	case wasReportedPaid(o):
		err = r.reviewLateObjection(ctx)
	case o.Unresolved() && hasOwnDoubt(o): // In a journal, the doubt outranks a rejection.
		r.outcome = rail.Mismatch.String()
	}
	if r.outcome == "" && r.result.State != rail.Unknown {
		r.outcome = r.result.State.String()
	}
	amount := r.op.Amount
	if r.result.Return != nil {
		amount = r.result.Return.Amount
	}
	if err == nil && r.outcome != "" {
		r.h.count(r.outcome, amount)
	}
	return err
}

func (r *review) readJournal(ctx context.Context) (err error) {
	r.to, err = r.withJournal(ctx, r.to, r.h)
	return err
}

// submission returns the one that the payout is a member of. It is empty if the hub does not have that.
func (r *review) submission(ctx context.Context) (*state, error) {
	s, err := r.read(ctx, r.to.operation.Member.Submission)
	if errors.Is(err, ErrNotFound) {
		return &state{}, nil
	}
	return s, err
}

func (r *review) reviewSuccess(ctx context.Context) error {
	o, reference := r.to.operation, r.result.ProviderReference
	if r.isBooked && wasReportedRejected(o) {
		if err := r.reviewDebitOfRejected(ctx); err != nil || r.outcome != "" {
			return err
		}
	}
	// Another file may have the same debit without its payee.
	hadOtherPayee := hasOwnDoubt(o) && o.Notice.Reason == otherPayee
	if hadOtherPayee || isoxml.AreOtherAccounts(r.payee, r.op.Party.ID) {
		r.result = rail.Result{State: rail.Mismatch, Reason: otherPayee, ProviderReference: reference}
		if wasReportedPaid(o) {
			r.outcome = contradicted
		}
		return nil
	}
	if isFurtherDebit := wasReportedPaid(o) && reference != "" && reference != o.Notice.ProviderReference; !isFurtherDebit {
		return nil
	}
	if err := r.readJournal(ctx); err != nil {
		return err
	}
	return r.note(ctx, r.to, entryDebit, reference, r.h)
}

// reviewDebitOfRejected lets a debit cancel with its credit, or wait for it. It sets no outcome if the debit is a late success at once.
func (r *review) reviewDebitOfRejected(ctx context.Context) error {
	if err := r.readJournal(ctx); err != nil {
		return err
	}
	o := r.to.operation
	if wasCredited(o, r.to.view.Journal) {
		r.result, r.outcome = rail.Result{}, creditedBack
		return nil
	}
	s, err := r.submission(ctx)
	if err != nil || !s.expectsCreditBack(o) {
		return err
	}
	reference := r.result.ProviderReference
	if r.result, r.outcome = (rail.Result{}), awaitsCredit; r.h.preview {
		return nil
	}
	return r.holdDebit(ctx, r.to, reference)
}

// expectsCreditBack reports whether the debit of a member waits for a credit. A halted member is about to be sent again, and the debit
// of a refused one means that the provider has taken its refusal back.
func (s *state) expectsCreditBack(o *payment.Operation) bool {
	rejection := payment.ReportOn(o)
	return wasReportedRejected(o) && !rejection.Halted && !s.isItsRefusal(rejection)
}

func (r *review) reviewReturn(ctx context.Context) error {
	if r.result.Return == nil {
		return nil
	}
	if err := r.readJournal(ctx); err != nil {
		return err
	}
	p, o, entries := r.to.payment, r.to.operation, r.to.view.Journal
	reported, late := executor.ReturnOf(o, *r.result.Return), lateRejection(p, o)
	isRejected := wasReportedRejected(o) || late != nil && isCertain(*late)
	if r.isBooked && isRejected && reported.Amount == r.op.Amount { // The payer has the money already.
		if r.result = (rail.Result{}); wasCredited(o, entries) {
			return nil
		}
		return r.creditBack(ctx, r.to, "", r.h)
	}
	if known := payment.FindReturn(p, reported); known != nil && reported.ID == "" && known.State != payment.ReturnBooked {
		hasOtherCode := known.Code != "" && reported.Code != "" && known.Code != reported.Code
		if WhyReturnWaits(o, *known, entries) != "" && (hasOtherCode || wasCreditedTwice(o, entries)) {
			r.result.Return = new(*r.result.Return)
			r.result.Return.ID, reported.ID = secondReturnID(o), secondReturnID(o)
		}
	}
	if WhyReturnWaits(o, reported, entries) != "" {
		r.outcome = contradicted
		return nil
	}
	if !payment.IsNewReport(p, reported) {
		r.outcome = knownReturn
		return nil
	}
	if !r.h.isFile {
		return nil
	}
	return r.holdIfUntraced(ctx)
}

// holdIfUntraced makes a return wait if the hub cannot count the debits of the payout's submission, because it may recall a second copy.
func (r *review) holdIfUntraced(ctx context.Context) error {
	epoch, err := r.epoch(ctx)
	if err != nil || epoch == 0 || r.to.view.Key == 0 {
		return err
	}
	s, err := r.submission(ctx)
	if err != nil || s.sealed != nil && !s.restored && !s.group.Suspect {
		return err
	}
	r.outcome = contradicted
	return r.note(ctx, r.to, entryUntraced, "", r.h)
}

// reviewLateObjection turns a file's rejection of a paid member into a return. Any other contradiction only opens an exception.
func (r *review) reviewLateObjection(ctx context.Context) error {
	if r.outcome = contradicted; !r.h.isFile || r.isBooked || r.wasSuccess {
		return nil
	}
	if err := r.readJournal(ctx); err != nil {
		return err
	}
	p, o := r.to.payment, r.to.operation
	late, isBack := lateRejection(p, o), payment.Returned(p) == r.op.Amount
	returned := &rail.Return{ID: o.Reference + rejectionSuffix, Amount: r.op.Amount, Reason: r.result.Reason}
	if forFees, isDue := executor.RejectionOfReturned(p, o, r.result); isDue {
		r.result, r.outcome = forFees, ""
		return nil
	}
	if isBack || late != nil && !late.IsUndone() {
		r.result, r.outcome = rail.Result{}, ""
		return nil
	}
	earlier, reason := objections(o, r.to.view.Journal), executor.Notice(o, r.result).Reason
	isOldReport := slices.ContainsFunc(earlier, func(notice *payment.Result) bool { return notice.Reason == reason })
	if len(p.Returns) > 0 || isOldReport {
		return nil
	}
	s, err := r.submission(ctx)
	if err != nil {
		return err
	}
	isOnlyObjection := r.to.view.Key != 0 && len(earlier) == 0 && !s.isContested()
	if r.result.State == rail.Rejected && !r.result.Halted && isOnlyObjection && s.sealed != nil && s.isSoleCopy() {
		returned.Code, r.outcome = certainRejection, ""
	}
	r.result = rail.Result{State: rail.Returned, Return: returned}
	return nil
}
