package request

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/legacy"
	"github.com/payhub/payhub/internal/legacy/current"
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
	r.credited = legacy.Of(view).PayeeAccount()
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
