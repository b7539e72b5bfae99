package refund

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// The names of the entries. The first three have a [payment.Refund], and the last one about a refund counts.
const (
	// entryClaimed is an accepted refund of a tenant without partial refunds. It has no amount yet.
	entryClaimed = "refund claimed"
	// entryReserved is a refund that has passed its check.
	entryReserved = payment.EntryDrawReserved
	// entryFreed is a refund that was found to be ABORTED.
	entryFreed = payment.EntryDrawFreed
	// entrySeeded means that a reopened journal has all refunds from before.
	entrySeeded = "refunds seeded"
)

// Book is a payment with its refunds, as they were last read. It is not safe for concurrent use.
type Book struct {
	Original *payment.Payment

	service *Service
	// variables are those of the payment's flow, until the payment leaves the engine.
	variables []byte
	// key, instance and length are those of the journal. instance is 0 while an expired payment has none.
	key      sdk.OnceKey
	instance int64
	length   int32
	// expired is true if the payment has left the engine, so that the journal is a reopened one.
	expired bool
	seeded  bool
	// madeAt is when the payment was made; zero if that may have been before its journal was opened.
	madeAt time.Time
	// endedAt is when its flow ended; zero while that runs.
	endedAt time.Time
	// unreadable is the error of an entry that cannot be decoded. Nothing is reserved then.
	unreadable error
	refunds    []reservation // oldest first
}

type reservation struct {
	payment.Refund
	freed bool
	at    time.Time
}

func (b *Book) read(view sdk.InstanceView) {
	b.instance, b.length, b.refunds = view.Key, int32(len(view.Journal)), nil
	b.madeAt, b.endedAt = madeAt(view), view.EndedAt
	index := map[string]int{}
	for _, e := range view.Journal {
		if e.Kind != record.JournalClient {
			continue
		}
		b.seeded = b.seeded || e.Name == entrySeeded
		if e.Name != entryClaimed && e.Name != entryReserved && e.Name != entryFreed {
			continue
		}
		r := reservation{freed: e.Name == entryFreed, at: e.At}
		if err := json.Unmarshal(e.Variables, &r.Refund); err != nil {
			b.unreadable = fmt.Errorf("entry %d of the payment's journal: %w", e.Sequence, err)
			continue
		}
		if i, known := index[r.TransactionID]; known {
			b.refunds[i] = r
			continue
		}
		index[r.TransactionID] = len(b.refunds)
		b.refunds = append(b.refunds, r)
	}
}

// update runs a decision on a journal that has all refunds of the payment.
func (b *Book) update(ctx context.Context, decide func() error) error {
	return b.retry(ctx, func() error {
		if err := b.open(ctx); err != nil {
			return err
		}
		return decide()
	})
}

// retry runs a decision, and again whenever another client has appended first.
func (b *Book) retry(ctx context.Context, decide func() error) error {
	for {
		if b.unreadable != nil {
			return b.unreadable
		}
		err := decide()
		if !errors.Is(err, sdk.ErrJournalMoved) {
			return err
		}
		view, err := b.service.engine.Lookup(ctx, b.key)
		if err != nil {
			return err
		}
		b.read(view)
		if current := journal.WithLegs(view); current != nil { // Its place may have contradicted it meanwhile.
			b.Original = current
		}
	}
}

// append returns sdk.ErrJournalMoved if the journal has grown since it was read.
func (b *Book) append(ctx context.Context, name string, variables any) error {
	engine, ok := b.service.engine.(appender)
	if !ok {
		return fmt.Errorf("%w: the engine cannot append to a journal", sdk.ErrNotSupported)
	}
	_, _, err := engine.AppendJournal(ctx, sdk.Append{Instance: b.instance, Name: name, Variables: variables, Sequence: b.length + 1})
	if err == nil {
		b.length++
	}
	return err
}

// put appends an entry about a refund.
func (b *Book) put(ctx context.Context, name string, r payment.Refund) error {
	if b.expired { // the journal must outlive its last reservation by the retention, as that of a payment does
		if err := b.append(ctx, record.JournalUnpin, struct{}{}); err != nil {
			return err
		}
	}
	if err := b.append(ctx, name, r); err != nil {
		return err
	}
	entry := reservation{Refund: r, freed: name == entryFreed, at: b.service.now()}
	if known := b.find(r.TransactionID); known != nil {
		*known = entry
	} else {
		b.refunds = append(b.refunds, entry)
	}
	return nil
}

func (b *Book) find(id string) *reservation {
	i := slices.IndexFunc(b.refunds, func(r reservation) bool { return r.TransactionID == id })
	if i < 0 {
		return nil
	}
	return &b.refunds[i]
}

// others lists the refunds that count, except one.
func (b *Book) others(id string) []payment.Refund {
	var others []payment.Refund
	for _, r := range b.refunds {
		if !r.freed && r.TransactionID != id {
			others = append(others, r.Refund)
		}
	}
	return others
}

func (b *Book) tenant() string { return b.Original.Leg(payment.PayeeLeg).Tenant }

// inSuspense reports whether the payee's money went to suspense.
func (b *Book) inSuspense() bool {
	return b.Original.Leg(payment.PayeeLeg).Role == payment.RoleSuspense
}

// unpayable is the part of [Book.Unrefundable] that needs no other payment.
func (b *Book) unpayable() *payment.Rejection {
	if payment.IsUndeliveredReturn(b.Original) {
		const reason = "the payment is a returned payout, which its payer may pay again: assign it to the payer, and make a new payout"
		return &payment.Rejection{Code: contract.CodeNotReversible, Reason: reason}
	}
	if b.Original.Terms.Kind == payment.KindCorrection {
		return &payment.Rejection{Code: contract.CodeNotReversible, Reason: "the payment is a correction: assign its money, or undo it"}
	}
	if b.Original.Terms.IsRelink() {
		const reason = "the payment has moved a return between two payments: assign or correct its money"
		return &payment.Rejection{Code: contract.CodeNotReversible, Reason: reason}
	}
	owner, _ := b.service.tenants.Get(b.tenant())
	payer := b.Original.Leg(payment.PayerLeg)
	if !payer.OnRail() || owner.MayRouteTo(payer.Rail) {
		return nil
	}
	reason := "the money came over the rail " + payer.Rail + ", which is no longer configured: add it again, or make a new payout"
	return &payment.Rejection{Code: contract.CodeNotReversible, Reason: reason}
}

// Claim makes a refund the payment's only one, before the refund's flow starts. If another refund has not failed, it returns that one.
func (b *Book) Claim(ctx context.Context, id string) (other *State, err error) {
	if b.expired && payment.Refundable(b.Original) != nil { // the check will reject it, and needs no journal for that
		return nil, nil
	}
	if payment.LeavesInParts(b.Original) {
		return nil, nil
	}
	err = b.update(ctx, func() error {
		other = nil
		own := b.find(id)
		if own != nil && !own.freed && own.Amount.IsPositive() {
			return nil
		}
		remaining, err := b.freeAborted(ctx, id)
		if err != nil {
			return err
		}
		if remaining = slices.DeleteFunc(remaining, isCorrection); len(remaining) > 0 {
			other = &remaining[len(remaining)-1]
			return nil
		}
		return b.put(ctx, entryClaimed, payment.Refund{TransactionID: id, TransferID: TransferID(b.tenant(), id), Tenant: b.tenant()})
	})
	return other, err
}

// Reserve reserves a refund, and returns it with its parts. Reserving the same refund again returns the first reservation. A refund
// may change its reservation until its transfer starts.
func (b *Book) Reserve(ctx context.Context, wanted payment.Refund) (r payment.Refund, rejection *payment.Rejection, err error) {
	if err := restored.CheckReservation(ctx, b.service.engine, b.madeAt); err != nil { // A backup lacks the later refunds.
		return wanted, nil, err
	}
	if rejection := payment.Refundable(b.Original); rejection != nil {
		return wanted, rejection, nil
	}
	wanted.Tenant = b.tenant()
	err = b.update(ctx, func() error {
		r, rejection, err = b.reserve(ctx, wanted)
		return err
	})
	return r, rejection, err
}

func (b *Book) reserve(ctx context.Context, wanted payment.Refund) (payment.Refund, *payment.Rejection, error) {
	if own := b.find(wanted.TransactionID); own != nil && own.Amount.IsPositive() {
		same := own.TransferID == wanted.TransferID && own.Amount == wanted.Amount && own.Fees == wanted.Fees
		if same && !own.freed {
			return own.Refund, nil, nil
		}
		_, err := b.service.engine.Lookup(ctx, transferKey(own.Refund))
		switch {
		case err == nil && same: // its transfer is ABORTED, and starting it again changes nothing
			return own.Refund, nil, nil
		case err == nil:
			return wanted, &payment.Rejection{Code: contract.CodeReferenceConflict, Reason: "the refund was started before with other terms"}, nil
		case !errors.Is(err, sdk.ErrNotFound):
			return wanted, nil, err
		}
	}
	if err := b.recountLate(ctx); err != nil {
		return wanted, nil, err
	}
	reversals, err := unbookedReversals(ctx, b)
	if err != nil {
		return wanted, nil, err
	}
	r, rejection := b.plan(wanted, b.others(wanted.TransactionID), reversals)
	if rejection != nil && rejection.Code == contract.CodeLimitExceeded {
		remaining, err := b.freeAborted(ctx, wanted.TransactionID)
		if err != nil {
			return wanted, nil, err
		}
		r, rejection = b.plan(wanted, drawsOf(remaining), reversals)
	}
	if rejection != nil {
		return r, rejection, nil
	}
	if r.ToSuspense { // Any other refund may still fail at its payee, and a reversed posting cannot be restored.
		if r, err = b.withPostings(ctx, r); err != nil {
			return r, nil, err
		}
	}
	return r, nil, b.put(ctx, entryReserved, r)
}

func (b *Book) plan(wanted payment.Refund, others, reversals []payment.Refund) (payment.Refund, *payment.Rejection) {
	owner, _ := b.service.tenants.Get(wanted.Tenant)
	earlier := payment.WithoutCorrections(others)
	if !owner.PartialRefunds && !payment.LeavesInParts(b.Original) && len(earlier) > 0 {
		reason := "a payment is refunded once, and it has the refund " + earlier[0].TransactionID
		return wanted, &payment.Rejection{Code: contract.CodeLimitExceeded, Reason: reason}
	}
	if keeper := b.keeperOfFees(); wanted.Fees && keeper != "" {
		reason := "tenant " + keeper + " has charged a fee, and has not set fees.refundable: refund without returnFees"
		return wanted, &payment.Rejection{Code: contract.CodeNotReversible, Reason: reason}
	}
	planned, rejection := payment.PlanRefund(b.Original, wanted, others)
	if rejection == nil {
		rejection = checkReversals(b.Original, reversals, append(slices.Clone(others), planned))
	}
	return planned, rejection
}

// keeperOfFees returns another tenant that has a fee of the payment and does not let others return it; empty if there is none.
func (b *Book) keeperOfFees() string {
	for _, l := range b.Original.Legs {
		if l.Bearer == "" || l.Tenant == b.tenant() {
			continue
		}
		if charger, _ := b.service.tenants.Get(l.Tenant); !charger.Fees.Refundable {
			return l.Tenant
		}
	}
	return ""
}

// freeAborted looks up every refund that counts, except one, and frees those that cannot move money. It returns the others.
func (b *Book) freeAborted(ctx context.Context, except string) (remaining []State, err error) {
	for _, r := range slices.Clone(b.refunds) {
		if r.freed || r.TransactionID == except {
			continue
		}
		state, err := b.state(ctx, r)
		if err != nil {
			return nil, err
		}
		if !state.void {
			remaining = append(remaining, state)
			continue
		}
		if err := b.put(ctx, entryFreed, r.Refund); err != nil {
			return nil, err
		}
	}
	return remaining, nil
}

// recountLate reserves the freed refunds again that a late success has reopened. Only a rail can revoke a verified rejection.
func (b *Book) recountLate(ctx context.Context) error {
	if !b.Original.Leg(payment.PayerLeg).OnRail() && len(b.Original.Remainder.Started) == 0 {
		return nil
	}
	for _, r := range slices.Clone(b.refunds) {
		if !r.freed || !r.Amount.IsPositive() {
			continue
		}
		state, err := b.state(ctx, r)
		if err == nil && state.known && !state.void {
			err = b.put(ctx, entryReserved, r.Refund)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
