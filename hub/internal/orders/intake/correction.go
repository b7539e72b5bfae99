package intake

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Correction draws on one leg of a payment. It moves the money of a credit elsewhere, or recovers a receivable.
type Correction struct {
	// Key is the idempotency key.
	Key    string
	Leg    string
	Amount money.Amount
	// Other is the party that a correction credits, or that a recovery debits.
	Other payment.Leg
	// Source is set for a recovery that takes what another payment has credited. Other is then that account.
	Source *refund.Book
	// Assigns is true if it takes money out of suspense as an assignment.
	Assigns bool
	// Due, MayCancel and Moved are as in [lineage.Request]. Moved makes it a supplement.
	Due, MayCancel bool
	Moved          money.Amount
	// ByHand is true if staff have posted the debit, and Owed is true if it is to be a receivable.
	ByHand, Owed bool
	// By names the actor, if that is not the caller. An automatic collection has the actor of the payment that is owed.
	By string
	// Description replaces that of the corrected payment, unless it is empty.
	Description string
}

// Request returns what a correction asks of a payment's lineage.
func (c Correction) Request(original *payment.Payment) lineage.Request {
	r := lineage.Request{Kind: lineage.Correction, Leg: c.Leg, Amount: c.Amount, To: c.Other.Account, Owed: c.Owed, Due: c.Due}
	r.ID, r.MayCancel = journal.TransactionID(original.Terms.Owner(), "correct", c.Key), c.MayCancel
	if c.Moved.Currency != "" {
		r.Kind, r.Moved = lineage.Supplement, c.Moved
	}
	if c.Assigns {
		r.Kind, r.ID = lineage.Assignment, journal.TransactionID(c.Other.Tenant, "assign", c.Key)
	}
	return r
}

// Correct starts a correction, once for its key, and returns the id and the status of its payment. The status is ABORTED without an id if
// the leg does not have the money. A correction passes the tenant's screening, and pays no fee.
func (s *Service) Correct(ctx context.Context, book *refund.Book, c Correction) (id string, status contract.Status, err error) {
	terms, rejection, err := reserveCorrection(ctx, book, c)
	if rejection != nil {
		return "", contract.Status{State: contract.Aborted, Code: rejection.Code, Reason: rejection.Reason}, nil
	}
	if err != nil {
		return "", status, err
	}
	terms.Entrance = contract.EntranceOperator
	if c.Assigns {
		return s.startDraw(ctx, terms, "assigned from suspense")
	}
	return s.startDraw(ctx, terms, "correction")
}

// Recover is [Service.Correct] for a receivable, or for a correction that is due. Its payment gets no hooks and limits, because
// the money is already owed.
func Recover(ctx context.Context, client *sdk.Client, book *refund.Book, c Correction) (id string, status contract.Status, err error) {
	terms, rejection, err := reserveCorrection(ctx, book, c)
	if rejection != nil {
		return "", contract.Status{State: contract.Aborted, Code: rejection.Code, Reason: rejection.Reason}, nil
	}
	if err != nil {
		return "", status, err
	}
	if terms.Kind != payment.KindRecovery && !c.Due {
		return "", status, errors.New("the leg is no receivable")
	}
	key := drawKey(terms)
	if err := Return(ctx, client, key, terms); err != nil {
		return "", status, err
	}
	view, err := client.Lookup(ctx, key)
	return terms.TransactionID, journal.Read(view).Status(), err
}

func (c Correction) reserve(ctx context.Context, book *refund.Book) (payment.Refund, *payment.Rejection, error) {
	if c.Source != nil {
		return book.ReserveWith(ctx, c.Request(book.Original), c.Source)
	}
	return book.Reserve(ctx, c.Request(book.Original))
}

func reserveCorrection(ctx context.Context, book *refund.Book, c Correction) (payment.Terms, *payment.Rejection, error) {
	reserved, rejection, err := c.reserve(ctx, book)
	if rejection != nil || err != nil {
		return payment.Terms{}, rejection, err
	}
	terms := payment.CorrectionTerms(book.Original, reserved, c.Other)
	if debit := &terms.Legs[0]; c.ByHand {
		posted := payment.JournalLeg(debit.Tenant, payment.RoleByHand, "")
		debit.Role, debit.Place, debit.Party, debit.Account = posted.Role, posted.Place, posted.Party, posted.Account
		debit.Reverses = ""
	}
	terms.CreatedBy, terms.Description = cmp.Or(c.By, auth.Origin(ctx)), cmp.Or(c.Description, terms.Description)
	return terms, nil, nil
}

func drawKey(terms payment.Terms) sdk.OnceKey {
	return sdk.OnceKey{Tenant: terms.Tenant, API: journal.APITransfer, Key: terms.TransactionID}
}

// startDraw starts the payment of an assignment or a correction, or finds it.
func (s *Service) startDraw(ctx context.Context, terms payment.Terms, note string) (id string, status contract.Status, err error) {
	key := drawKey(terms)
	_, err = StartOn(ctx, s.Engine, Request{Terms: terms, Once: sdk.Once{
		OnceKey: key, BodyHash: Hash([]byte(terms.Payee.ID)),
		ProcessID: contract.PaymentBetweenAccounts, Variables: map[string]string{"note": note},
	}})
	if err != nil {
		return "", status, err
	}
	view, err := s.Engine.Lookup(ctx, key)
	if err != nil {
		return terms.TransactionID, status, err
	}
	return terms.TransactionID, journal.Read(view).Status(), nil
}
