package v1

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/public"
)

type balanceObject struct {
	Account   string `json:"account"`
	Currency  string `json:"currency"`
	Booked    string `json:"booked"`
	Held      string `json:"held"`
	Available string `json:"available"`
}

// listedAccount returns the account of a request's path, if the caller's key lists it. A key for a whole tenant lists none: it must not
// read every customer's balance.
func listedAccount(r *rest.Request) (contract.Party, error) {
	party := contract.Party{Type: r.PathValue("type"), ID: r.PathValue("id"), SubID: r.URL.Query().Get("subId")}
	if err := intake.CheckIdentifier("type", party.Type, "id", party.ID).Err(); err != nil {
		return party, problemOf(err)
	}
	if _, authenticated := auth.FromContext(r.Context()); authenticated && !slices.Contains(r.Viewer.Accounts, public.Account(party)) {
		return party, rest.Errorf(rest.NotFound, "the credential lists no such account; this route needs a key with limited accounts")
	}
	return party, nil
}

func (h parties) balance(r *rest.Request) (rest.Response, error) {
	party, err := listedAccount(r)
	if err != nil {
		return rest.Response{}, err
	}
	if err := h.limit(r); err != nil {
		return rest.Response{}, err
	}
	system, err := h.AccountSystem(r.Tenant.ID)
	if err != nil {
		return rest.Response{}, err
	}
	if system == nil {
		return rest.Response{}, rest.Errorf(rest.NotSupported, "the tenant's ledger is only on nodes with the role connectors")
	}
	account, err := accountAt(r.Context(), system, party)
	if err != nil {
		return rest.Response{}, err
	}
	b, err := valueOf(system.Balance(r.Context(), account))
	if err != nil {
		return rest.Response{}, err
	}
	booked := payment.Wire(b.Ledger)
	return rest.OK(balanceObject{
		Account: string(account), Currency: booked.Currency,
		Booked: booked.Value, Held: payment.Wire(b.Held).Value, Available: payment.Wire(b.Available).Value,
	}), nil
}

// accountAt uses no cache, because an alias may have moved to another customer.
func accountAt(ctx context.Context, system ams.System, party contract.Party) (ams.Account, error) {
	if party.Type == public.AccountID {
		return ams.Account(party.ID), nil
	}
	if party.Type == "MSISDN" { // the lookup then tries the number with and without the sign
		party.ID = "+" + strings.TrimPrefix(party.ID, "+")
	}
	found, err := valueOf(amscall.FindParty(ctx, system, party))
	return found.Account, err
}

func valueOf[T any](outcome ams.Outcome[T]) (T, error) {
	value, done := outcome.Value()
	switch rejection, rejected := outcome.Rejection(); {
	case done:
		return value, nil
	case !rejected:
		return value, rest.Errorf(rest.Unavailable, "the account system did not respond; repeat the request")
	case rejection.Code == ams.CodeUnsupported:
		return value, rest.Errorf(rest.NotSupported, "the account system reports no balance of this account")
	default:
		return value, rest.Errorf(rest.NotFound, "the account system has rejected the query with %s", rejection.Code)
	}
}
