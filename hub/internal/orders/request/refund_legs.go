package request

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
	"github.com/payhub/payhub/internal/payment/public"
)

// reserve reserves an amount for a refund, and returns the terms of its transfer.
func reserve(ctx context.Context, book *refund.Book, r lineage.Request, amount contract.Amount) (payment.Terms, *payment.Rejection, error) {
	var err error
	if r.Amount, err = money.Parse(amount.Value, amount.Currency); err != nil {
		return payment.Terms{}, &payment.Rejection{Code: contract.CodeInvalidRequest, Reason: "the amount to refund: " + err.Error()}, nil
	}
	r.Kind = lineage.Refund
	reserved, rejection, err := book.Reserve(ctx, r)
	if rejection != nil || err != nil {
		return payment.Terms{}, rejection, err
	}
	return payment.RefundTerms(book.Original, reserved), nil, nil
}

// create starts a transfer. If it refunds a payment with legs, it gets the reversed legs of that payment.
func (s starter) create(ctx context.Context, transfer intake.Request, in startInput) (*payment.Rejection, error) {
	if in.Request.RefundOf != "" {
		book, err := s.refunds.Find(ctx, in.Request.Tenant, in.Request.RefundOf)
		if err == nil {
			return s.createRefund(ctx, transfer, in, book)
		}
		if !errors.Is(err, refund.ErrNoLegs) {
			return nil, err
		}
	}
	_, err := intake.StartOn(ctx, s.engine, transfer)
	return nil, err
}

// createRefund reserves again, because a tenant's flow may have changed the amount since the check, or may have no check.
func (s starter) createRefund(ctx context.Context, transfer intake.Request, in startInput, book *refund.Book) (*payment.Rejection, error) {
	once, request := transfer.Once, in.Request
	wanted := lineage.Request{ID: cmp.Or(in.TransactionID, request.Origin), TransferID: once.Key, Fees: in.ReturnFees}
	terms, rejection, err := reserve(ctx, book, wanted, request.Amount)
	if rejection != nil || err != nil {
		return rejection, err
	}
	original := book.Original.Terms
	if original.BatchID != "" {
		row := contract.EndedPayment{Tenant: original.Tenant, TransactionID: original.TransactionID}
		if err := batch.RecordRefund(ctx, s.engine, row); err != nil {
			return nil, err
		}
	}
	terms.Instruction = payment.Instruction{
		Kind: payment.KindRefund, From: original.To, To: original.From,
		Description: cmp.Or(in.Ordered.Description, strings.TrimSpace("Refund "+original.Description)),
		CreatedBy:   in.Ordered.CreatedBy, Entrance: in.Ordered.Entrance, Labels: in.Ordered.Labels,
	}
	if id := public.ID(original); id != original.TransactionID {
		terms.Original = id
	}
	terms.OriginalTimes = transfer.Terms.OriginalTimes
	terms = withParties(terms, request)
	if err := terms.Validate(); err != nil {
		return &payment.Rejection{Code: contract.CodeInvalidRequest, Reason: "the refund's transfer: " + err.Error()}, nil
	}
	if variables, ok := once.Variables.(starting); ok {
		variables.CustomData = refund.CustomData(book)
		once.Variables = variables
	}
	owner, _ := s.tenants.Get(terms.Tenant)
	if terms.PayeeRail != "" {
		once.ProcessID, _ = owner.FlowFor(tenant.PurposePayout) // it has a default
	} else if owner.Scheme != tenant.SchemeLocal {
		once.ProcessID = contract.PaymentBetweenAccounts
	}
	_, err = intake.StartOn(ctx, s.engine, intake.Request{Once: once, Terms: terms})
	var unbound *hooks.BindingError
	if errors.As(err, &unbound) && once.ProcessID == owner.Flow() {
		// A flow without money tasks cannot execute legs. If a hook was the cause instead, this start fails too.
		once.ProcessID = contract.PaymentBetweenAccounts
		_, err = intake.StartOn(ctx, s.engine, intake.Request{Once: once, Terms: terms})
	}
	return nil, err
}

// withParties applies the parties that a tenant's flow has named instead of the original's, such as a customer's new account.
func withParties(t payment.Terms, request contract.TransferStartRequest) payment.Terms {
	from, to := &t.Legs[0], &t.Legs[1]
	if request.Payer != t.Payer {
		t.Payer, t.From = request.Payer, payment.Profile{}
		from.Party, from.Account, from.Name, from.Reverses = request.Payer, "", "", ""
	}
	otherTenant := request.PayeeTenant != "" && request.PayeeTenant != t.PayeeTenant
	if otherTenant {
		t.PayeeTenant, t.PayeeRail, to.Place = request.PayeeTenant, "", payment.Place{Tenant: request.PayeeTenant}
	}
	if otherTenant || request.Payee != t.Payee {
		t.Payee, t.To = request.Payee, payment.Profile{}
		to.Party, to.Account, to.Name, to.Returns = request.Payee, "", "", payment.Receipt{}
	}
	return t
}
