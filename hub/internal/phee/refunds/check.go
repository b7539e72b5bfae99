package refunds

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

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
func (s starter) fromScheme(ctx context.Context, asked contract.RefundCheckRequest) (received, error) {
	key := sdk.OnceKey{Tenant: asked.Tenant, API: contract.APISchemeTransfers, Key: asked.Original}
	view, err := s.engine.Lookup(ctx, key)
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
	now, err := current.Status(ctx, s.engine, asked.Tenant, asked.Original, view)
	r := received{key: key, status: now.Status, running: !view.Ended, amount: transfer.Body.Amount}
	r.credited = observer.Of(view).PayeeAccount()
	if len(view.Journal) == 0 {
		r.credited.Account = transfer.Account
	}
	if err != nil || r.status.State != contract.Committed {
		return r, err
	}
	view, err = s.engine.Lookup(ctx, sdk.OnceKey{Tenant: asked.Tenant, API: contract.APISchemeQuotes, Key: transfer.QuoteID})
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

// checkWithoutLegs checks the refund of a payment without legs, and reserves its amount.
func (s starter) checkWithoutLegs(ctx context.Context, job sdk.Job[refundInput]) sdk.Outcome[refundAnswer] {
	asked := job.Variables.Request
	original, err := s.original(ctx, asked)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return rejectCheck(contract.CodeOriginalNotFound,
			"%q did not receive this payment; only the tenant that was paid can refund it", asked.Tenant)
	case err != nil:
		return sdk.NotSent[refundAnswer](err)
	case original.status.State != contract.Committed && original.running && job.Retries > 1:
		// The payee may have heard of the money before the payer's side was done with it.
		return sdk.NotSent[refundAnswer](fmt.Errorf("the payment is %s", original.status.State))
	case original.status.State != contract.Committed:
		return rejectCheck(contract.CodeNotReversible, "the payment is %s, and only a COMMITTED payment can be refunded", original.status.State)
	case original.credited.Account == "":
		return rejectCheck(contract.CodeNotReversible,
			"the payment records no account of %q that it was credited to: refund it where it was paid out", asked.Tenant)
	case original.payerTenant != "" && original.debited.Account == "":
		return rejectCheck(contract.CodeNotReversible, "the payment records no account that it was debited from")
	case job.Variables.ReturnFees:
		return rejectCheck(contract.CodeUnsupported, "the flow of the payment recorded no legs, so its fees cannot be returned")
	}
	amount := original.amount
	if asked.Amount != nil {
		amount = *asked.Amount
	}
	if code, reason := within(amount, original.amount); code != "" {
		return rejectCheck(code, "%s", reason)
	}
	if outcome, claimed := s.claimKey(ctx, job.Variables); !claimed {
		return outcome
	}
	id := job.Variables.TransactionID
	err = current.ReserveRefund(ctx, s.engine, original.key,
		observer.Refund{TransactionID: id, TransferID: refund.TransferID(asked.Tenant, id), Tenant: asked.Tenant, Amount: amount})
	switch unjournaled := errors.Is(err, sdk.ErrNotFound); {
	case errors.Is(err, current.ErrOverRefund):
		return rejectCheck(contract.CodeLimitExceeded, "%s", err)
	case unjournaled && job.Variables.Further:
		return rejectCheck(contract.CodeLimitExceeded, "a payment that was started on data format 1 can be refunded only once")
	case err != nil && !unjournaled:
		return sdk.NotSent[refundAnswer](err)
	}
	return sdk.Done(refundAnswer{Result: contract.RefundCheckResult{
		Result: contract.Result{Outcome: contract.Done}, Tenant: asked.Tenant, PayeeTenant: original.payerTenant,
		Payer: original.payee, Payee: original.payer, Amount: amount, Original: original.transaction,
		PayerAccount: recordedAccount(asked.Tenant, original.payee, original.credited),
		PayeeAccount: recordedAccount(original.payerTenant, original.payer, original.debited),
	}})
}

// original is the payment by which a tenant was paid, from another tenant or over a scheme; sdk.ErrNotFound when there is none.
func (s starter) original(ctx context.Context, asked contract.RefundCheckRequest) (received, error) {
	if err := restored.Check(ctx, s.engine, time.Time{}); err != nil { // a backup may lack the payment, or its refunds
		return received{}, err
	}
	for _, t := range s.tenants.All() {
		key := sdk.OnceKey{Tenant: t.ID, API: API, Key: asked.Original}
		view, err := s.engine.Lookup(ctx, key)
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
			now, err := current.Status(ctx, s.engine, t.ID, asked.Original, view)
			p := observer.Of(view)
			r := received{
				key: key, status: now.Status, running: !view.Ended, transaction: asked.Original, payerTenant: start.Tenant,
				payer: start.Payer, payee: start.Payee, amount: start.Amount, debited: p.PayerAccount(), credited: p.PayeeAccount(),
			}
			if err != nil || r.credited.Account != "" {
				return r, err
			}
			// Over a scheme, the payee's account is recorded in the incoming transfer.
			incoming, err := s.fromScheme(ctx, asked)
			if errors.Is(err, sdk.ErrNotFound) {
				err = nil
			}
			r.credited = incoming.credited
			return r, err
		}
	}
	return s.fromScheme(ctx, asked)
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
