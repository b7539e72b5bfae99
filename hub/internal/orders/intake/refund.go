package intake

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
	"github.com/payhub/payhub/internal/payment/public"
)

// RefundKeys is the namespace from which the ids of refunds of payments with legs derive. It differs from journal.APIRefund, so that a
// caller's key which is a payment's id does not name that payment's numbered refund.
const RefundKeys = "refund.key"

// RefundOrder is the order of a tenant that was paid to give a payment back.
type RefundOrder struct {
	Envelope
	// Of is the id of the payment, or of the request to pay that led to it.
	Of string
	// Amount is nil for all of it.
	Amount      *contract.Amount
	ReturnFees  bool
	Reason      string
	Instruction payment.Instruction
	// Original is set by an entrance that has read the payment. An impossible refund is then rejected at once, and not by its flow.
	Original *payment.Payment
	// SharedKey is that of an [Order].
	SharedKey bool

	byOperator bool
	// fromHolder has a Holder if an approver lets the refund take the money from there.
	fromHolder lineage.Request
}

// refundVariables are what a refund's flow starts with.
type refundVariables struct {
	TransactionID string           `json:"transactionId"`
	Tenant        string           `json:"tenantId"`
	Original      string           `json:"originalTransactionId"`
	Amount        *contract.Amount `json:"amount"`
	Reason        string           `json:"reason,omitempty"`
	CallerID      string           `json:"clientCorrelationId"`
	Reference     string           `json:"clientRefId,omitempty"`
	Further       bool             `json:"furtherRefund,omitempty"` // another refund of the payment has not failed
	ReturnFees    bool             `json:"returnFees,omitempty"`

	// Ordered is the instruction of the refund's transfer.
	Ordered payment.Instruction `json:"paymentInstruction"`
}

// SubmitRefund starts a refund, once for its key. The refunds of a payment never exceed its amount.
func (s *Service) SubmitRefund(ctx context.Context, o RefundOrder) (Accepted, error) {
	accepted, rejection := s.submitRefund(ctx, o)
	if !sparesRepeats(o.Envelope, rejection) {
		return accepted, rejection
	}
	id, err := refund.ByKey(ctx, s.Engine, o.Tenant.ID, o.Key)
	key := sdk.OnceKey{Tenant: o.Tenant.ID, API: journal.APIRefund, Key: id}
	if id != "" && err == nil {
		_, err = s.Engine.Lookup(ctx, key) // only a known key can be probed
	}
	if id != "" && err == nil {
		var hashes [][]byte
		for _, o.Content = range o.equivalents(*cmp.Or(o.Amount, &contract.Amount{})) {
			hashes = append(hashes, o.Hash(o.Of, o.Key))
		}
		err = s.matchAny(ctx, key, hashes)
	}
	if isNoRepeat(err) || id == "" && err == nil {
		return Accepted{}, rejection
	}
	return Accepted{Key: key, Repeated: true}, err
}

func (s *Service) submitRefund(ctx context.Context, o RefundOrder) (Accepted, error) {
	err := cmp.Or(s.CheckRecovered(ctx), o.Rejection)
	if err == nil && o.Amount != nil {
		err = CheckMoney(FieldAmount, FieldCurrency, *o.Amount).Err()
	}
	if err == nil && o.ReturnFees && len(o.Accounts) > 0 && !o.Tenant.Fees.RefundableByLimitedKeys {
		const reason = "returnFees debits the fee accounts, which this key cannot use unless the tenant sets fees.refundableByLimitedKeys"
		err = &ConflictError{Field: "returnFees", Reason: reason}
	}
	if err == nil && o.SharedKey {
		err = s.occupyKey(ctx, o.Envelope, journal.APIRefund)
	}
	if err != nil {
		return Accepted{}, err
	}
	flow, err := FlowFor(o.Tenant, tenant.PurposeRefund)
	if err != nil {
		return Accepted{}, err
	}
	original, err := s.paymentBehind(ctx, o.Tenant, o.Of)
	if err != nil {
		return Accepted{}, err
	}
	owner, err := refund.ByKey(ctx, s.Engine, o.Tenant.ID, o.Key) // first, so that the refunds which are read next include this one
	if err != nil {
		return Accepted{}, err
	}
	slot, err := s.Refunder.Slot(ctx, s, o, original, owner)
	if err != nil {
		return Accepted{}, err
	}
	o.Instruction.CreatedBy, o.Instruction.Entrance = o.CreatedBy, o.Entrance
	once := sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: o.Tenant.ID, API: journal.APIRefund, Key: slot.ID}, BodyHash: o.Hash(o.Of, o.Key), ProcessID: flow,
		Variables: refundVariables{
			TransactionID: slot.ID, Tenant: o.Tenant.ID, Original: original, Amount: o.Amount, Reason: o.Reason, CallerID: o.Key,
			Further: slot.Further, ReturnFees: o.ReturnFees, Ordered: o.Instruction, Reference: o.Instruction.Labels.Reference,
		},
	}
	once.Journal = journal.OpenRequest(once, o.terms(slot, original))
	accepted, err := s.start(ctx, o.withCallback(Request{Once: once}))
	if errors.Is(err, sdk.ErrKeyReused) && slot.IsContended {
		return s.submitRefund(ctx, o) // a concurrent refund has taken this number
	}
	if err != nil {
		return Accepted{}, err
	}
	// The refund's check makes the same claim before any money moves, so of concurrent refunds under one key only one is paid.
	return accepted, refund.ClaimKey(ctx, s.Engine, o.Tenant.ID, o.Key, slot.ID)
}

// paymentBehind returns the id of the transfer that has paid a tenant's request to pay, because the payee knows only the request's id.
// It returns any other id unchanged.
func (s *Service) paymentBehind(ctx context.Context, payee tenant.Tenant, id string) (string, error) {
	if payee.Scheme != tenant.SchemeLocal { // the payer's institution names the transfer, and it could name any
		return id, nil
	}
	view, err := s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: payee.ID, API: journal.APIRequest, Key: id})
	switch {
	case err == nil:
		return cmp.Or(entry.RequestState(view).TransactionID, id), nil
	case !errors.Is(err, sdk.ErrNotFound):
		return "", err
	}
	// A payment that the engine has is refunded without the store. The search for any other reports the store's failure.
	ctx, cancel := context.WithTimeout(ctx, archive.OptionalTimeout)
	defer cancel()
	request, err := s.Archive.Request(ctx, payee.ID, id)
	if err != nil || request.Details.Original != "" {
		return id, nil
	}
	return cmp.Or(request.Details.TransferID, id), nil
}

// RefundSlot is the id under which a refund starts.
type RefundSlot struct {
	ID string
	// Further is true if another refund of the payment has not failed, and no journal may have recorded that one.
	Further bool
	// IsContended is true if a concurrent refund with another key may take the same id. The loser then looks for the next slot.
	IsContended bool

	original *payment.Payment
}

// Refunder finds the refunds that a tenant has given of a payment, and the slot of a new one.
type Refunder interface {
	// Slot finds the id of a refund. owner is the refund that the caller's key belongs to, or "".
	Slot(ctx context.Context, s *Service, o RefundOrder, original, owner string) (RefundSlot, error)
	// Standing returns the refunds that have moved money or may yet, oldest first.
	Standing(ctx context.Context, s *Service, tenantID, original string) ([]RefundState, error)
}

// BookRefunder is the [Refunder] of the payments that package refund finds. It returns that package's error for any other.
type BookRefunder struct{}

// Slot implements [Refunder].
func (BookRefunder) Slot(ctx context.Context, s *Service, o RefundOrder, original, owner string) (RefundSlot, error) {
	book, err := s.Refunds().Find(ctx, o.Tenant.ID, original)
	if err != nil || owner != "" { // the hash tells a repeated request from a reused key
		return RefundSlot{ID: owner}, err
	}
	if err := o.checkSuspense(book.Original); err != nil {
		return RefundSlot{}, err
	}
	slot := RefundSlot{original: book.Original}
	slot.ID, err = s.idFor(ctx, o.Tenant.ID, RefundKeys, o.Key)
	if err == nil && o.fromHolder.Holder != "" {
		return slot, o.reserveFromHolder(ctx, book, slot.ID)
	}
	if err == nil && o.Original != nil {
		err = o.check(ctx, book, slot.ID)
	}
	return slot, err
}

// Standing implements [Refunder].
func (BookRefunder) Standing(ctx context.Context, s *Service, tenantID, original string) (standing []RefundState, _ error) {
	book, err := s.Refunds().Find(ctx, tenantID, original)
	if err != nil {
		return nil, err
	}
	l, err := book.Lineage(ctx)
	if err != nil {
		return nil, err
	}
	for _, d := range l.Select(func(d lineage.Draw) bool { return d.Kind == lineage.Refund && d.Counts() && d.Amount.IsPositive() }) {
		standing = append(standing, stateOf(d))
	}
	return standing, nil
}

// checkSuspense keeps a payment client from refunding money that is in suspense, or that may go there before the refund's flow reads
// the payment.
func (o RefundOrder) checkSuspense(original *payment.Payment) error {
	reserved := slices.Collect(maps.Values(o.Tenant.SuspenseAccounts))
	if o.byOperator || len(reserved) == 0 {
		return nil
	}
	if state := original.Status().State; !state.Final() {
		return &ConflictError{Field: "transactionId", Reason: fmt.Sprintf("the payment is %s, and only a COMMITTED one can be refunded", state)}
	}
	if original.Terms.Kind == payment.KindAssignment {
		return &ConflictError{Field: "transactionId", Reason: "the payment is an assignment from suspense, so only an operator can refund it"}
	}
	// A payer may also have named the suspense account itself.
	isReserved := func(l payment.Leg) bool {
		return l.Side == payment.Credit && (l.Role == payment.RoleSuspense || l.Tenant == o.Tenant.ID && slices.Contains(reserved, l.Account))
	}
	if slices.ContainsFunc(original.Legs, isReserved) {
		return &ConflictError{Field: "transactionId", Reason: "the payment's money went to suspense, so only an operator can refund it"}
	}
	return nil
}

// check rejects a refund that its flow's check would reject now.
func (o RefundOrder) check(ctx context.Context, book *refund.Book, id string) error {
	wanted := cmp.Or(o.Amount, new(payment.RefundableAmount(book.Original, o.ReturnFees)))
	amount, _ := money.Parse(wanted.Value, wanted.Currency) // it was validated
	_, rejection, err := book.Plan(ctx, lineage.Request{Kind: lineage.Refund, ID: id, Amount: amount, Fees: o.ReturnFees})
	if err == nil && rejection != nil {
		return &ConflictError{Field: "transactionId", Reason: rejection.Reason}
	}
	return err
}

// terms returns those that a refund shows until its transfer starts.
func (o RefundOrder) terms(slot RefundSlot, originalID string) payment.Terms {
	t := payment.Terms{TransactionID: slot.ID, Tenant: o.Tenant.ID, RefundOf: originalID, Instruction: o.Instruction}
	t.Kind = payment.KindRefund
	if original := cmp.Or(slot.original, o.Original); original != nil {
		was := original.Terms
		t.Payer, t.Payee, t.PayeeRail, t.Original = was.Payee, was.Payer, was.PayerRail, public.ID(was)
		t.Amount = payment.RefundableAmount(original, o.ReturnFees)
		if was.PayerRail == "" {
			t.PayeeTenant = was.Tenant
		}
		if paid := original.Leg(payment.PayeeLeg); paid != nil { // a key may be limited to this account
			t.Legs = []payment.Leg{{ID: payment.PayerLeg, Amount: paid.Amount, Place: paid.Place, Party: paid.Party, Account: paid.Account}}
		}
	}
	if o.Amount != nil {
		t.Amount = *o.Amount
	}
	return t
}
