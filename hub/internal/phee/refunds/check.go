package refunds

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/request"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Checker wraps the check of the refunds of payments with legs.
type Checker struct {
	Next   request.Checker
	Orders *intake.Service
}

// Check implements [request.Checker].
func (c Checker) Check(ctx context.Context, in request.RefundCheck, mayWait bool) (none contract.RefundCheckResult, _ error) {
	if result, err := c.Next.Check(ctx, in, mayWait); !errors.Is(err, refund.ErrNoLegs) {
		return result, err
	}
	asked := in.Request
	original, err := c.original(ctx, asked)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return none, request.Reject(contract.CodeOriginalNotFound,
			"%q did not receive this payment; only the tenant that was paid can refund it", asked.Tenant)
	case err != nil:
		return none, err
	case original.status.State != contract.Committed && original.running && mayWait:
		// The payee may have heard of the money before the payer's side was done with it.
		return none, fmt.Errorf("the payment is %s", original.status.State)
	case original.status.State != contract.Committed:
		return none, request.Reject(contract.CodeNotReversible,
			"the payment is %s, and only a COMMITTED payment can be refunded", original.status.State)
	case original.credited.Account == "":
		return none, request.Reject(contract.CodeNotReversible,
			"the payment records no account of %q that it was credited to: refund it where it was paid out", asked.Tenant)
	case original.payerTenant != "" && original.debited.Account == "":
		return none, request.Reject(contract.CodeNotReversible, "the payment records no account that it was debited from")
	case in.ReturnFees:
		return none, request.Reject(contract.CodeUnsupported, "the flow of the payment recorded no legs, so its fees cannot be returned")
	}
	amount := *cmp.Or(asked.Amount, &original.amount)
	if code, reason := within(amount, original.amount); code != "" {
		return none, request.Reject(code, "%s", reason)
	}
	if err := in.ClaimKey(ctx, c.Orders.Engine); err != nil {
		return none, err
	}
	id := in.TransactionID
	err = current.ReserveRefund(ctx, c.Orders.Engine, original.key,
		observer.Refund{TransactionID: id, TransferID: refund.TransferID(asked.Tenant, id), Tenant: asked.Tenant, Amount: amount})
	switch unjournaled := errors.Is(err, sdk.ErrNotFound); {
	case errors.Is(err, current.ErrOverRefund):
		return none, request.Reject(contract.CodeLimitExceeded, "%s", err)
	case unjournaled && in.Further:
		return none, request.Reject(contract.CodeLimitExceeded, "a payment that was started on data format 1 can be refunded only once")
	case err != nil && !unjournaled:
		return none, err
	}
	return contract.RefundCheckResult{
		Tenant: asked.Tenant, PayeeTenant: original.payerTenant, Payer: original.payee, Payee: original.payer, Amount: amount,
		Original:     original.transaction,
		PayerAccount: request.RecordedAccount(asked.Tenant, original.payee, original.credited),
		PayeeAccount: request.RecordedAccount(original.payerTenant, original.payer, original.debited),
	}, nil
}

// received is a payment as the institution that was paid knows it.
type received struct {
	key         sdk.OnceKey
	status      contract.Status
	running     bool   // it has not ended
	transaction string // its id, as the payer's institution knows it
	payerTenant string // the payer's institution, when it is a tenant of this hub and no scheme is between
	payer       contract.Party
	payee       contract.Party
	amount      contract.Amount
	// debited and credited are the accounts at this hub that the payment has recorded.
	debited, credited contract.LookupResult
}

// fromScheme is a transfer that a scheme brought for a tenant, by the scheme's id; sdk.ErrNotFound when there is none. Who paid stands in
// the quote that it followed.
func (c Checker) fromScheme(ctx context.Context, asked contract.RefundCheckRequest) (received, error) {
	key := sdk.OnceKey{Tenant: asked.Tenant, API: contract.APISchemeTransfers, Key: asked.Original}
	view, err := c.Orders.Engine.Lookup(ctx, key)
	if err != nil {
		return received{}, err
	}
	var transfer struct {
		Source  string `json:"source"`
		QuoteID string `json:"quoteId"`
		Account string `json:"account"`
		Body    struct {
			Amount contract.Amount `json:"amount"`
		} `json:"body"`
	}
	if err := json.Unmarshal(view.Variables, &transfer); err != nil {
		return received{}, err
	}
	if transfer.Body.Amount.Value == "" { // one of Payment Hub EE's flows took it
		return received{}, sdk.ErrNotFound
	}
	now, err := current.Status(ctx, c.Orders.Engine, asked.Tenant, asked.Original, view)
	r := received{key: key, status: now.Status, running: !view.Ended, amount: transfer.Body.Amount}
	r.credited = observer.Of(view).PayeeAccount()
	if len(view.Journal) == 0 {
		r.credited.Account = transfer.Account
	}
	if err != nil || r.status.State != contract.Committed {
		return r, err
	}
	view, err = c.Orders.Engine.Lookup(ctx, sdk.OnceKey{Tenant: asked.Tenant, API: contract.APISchemeQuotes, Key: transfer.QuoteID})
	if err != nil {
		return r, err
	}
	type side struct {
		Party contract.Party `json:"partyIdInfo"`
	}
	var quote struct {
		Body struct {
			TransactionID string `json:"transactionId"`
			Payer         side   `json:"payer"`
			Payee         side   `json:"payee"`
		} `json:"body"`
	}
	if err := json.Unmarshal(view.Variables, &quote); err != nil {
		return r, err
	}
	r.transaction, r.payer, r.payee = quote.Body.TransactionID, quote.Body.Payer.Party, quote.Body.Payee.Party
	r.payer.FSP = transfer.Source
	return r, nil
}

// original is the payment by which a tenant was paid, from another tenant or over a scheme; sdk.ErrNotFound when there is none.
func (c Checker) original(ctx context.Context, asked contract.RefundCheckRequest) (received, error) {
	if err := restored.Check(ctx, c.Orders.Engine, time.Time{}); err != nil { // a backup may lack the payment, or its refunds
		return received{}, err
	}
	for _, t := range c.Orders.Tenants.All() {
		key := sdk.OnceKey{Tenant: t.ID, API: journal.APITransfer, Key: asked.Original}
		view, err := c.Orders.Engine.Lookup(ctx, key)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		var start contract.Start
		if err == nil {
			err = json.Unmarshal(view.Variables, &start)
		}
		if err != nil {
			return received{}, err
		}
		if start.PayeeTenant == asked.Tenant {
			now, err := current.Status(ctx, c.Orders.Engine, t.ID, asked.Original, view)
			p := observer.Of(view)
			r := received{
				key: key, status: now.Status, running: !view.Ended, transaction: asked.Original, payerTenant: start.Tenant,
				payer: start.Payer, payee: start.Payee, amount: start.Amount, debited: p.PayerAccount(), credited: p.PayeeAccount(),
			}
			if err != nil || r.credited.Account != "" {
				return r, err
			}
			// Over a scheme, the payee's account is recorded in the incoming transfer.
			incoming, err := c.fromScheme(ctx, asked)
			if errors.Is(err, sdk.ErrNotFound) {
				err = nil
			}
			r.credited = incoming.credited
			return r, err
		}
	}
	return c.fromScheme(ctx, asked)
}

// within says what is wrong with an amount to give back of another one, if anything.
func within(amount, paid contract.Amount) (code contract.Code, reason string) {
	back, err := money.Parse(amount.Value, amount.Currency)
	if err != nil {
		return contract.CodeInvalidRequest, "the amount to refund: " + err.Error()
	}
	whole, err := money.Parse(paid.Value, paid.Currency)
	switch {
	case err != nil:
		return contract.CodeInvalidRequest, "the amount that was paid: " + err.Error()
	case back.Currency != whole.Currency:
		return contract.CodeCurrencyMismatch, fmt.Sprintf("%s was paid, and the refund is %s", whole.Currency, back.Currency)
	case back.Minor > whole.Minor:
		return contract.CodeLimitExceeded, "the refund exceeds the amount paid"
	}
	return "", ""
}
