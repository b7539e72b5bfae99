package v1

import (
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

type agreementObject struct {
	ID           string                  `json:"id"`
	Process      string                  `json:"process"`
	Holder       public.Party            `json:"holder"`
	Account      string                  `json:"account"`
	Counterparty public.Party            `json:"counterparty,omitzero"`
	State        contract.AgreementState `json:"state"`
}

type agreementList struct {
	Items []agreementObject `json:"items"`
	Next  string            `json:"next,omitempty"`
}

func showAgreement(s entry.Subject, state contract.AgreementState) agreementObject {
	party := func(p contract.Party, stated payment.Profile) public.Party {
		return public.Party{
			Type: p.Type, ID: p.ID, SubID: p.SubID, Institution: p.FSP,
			Name: stated.Name, BankCode: stated.BankCode, Attributes: stated.Attributes, Address: stated.Address,
		}
	}
	a := s.Agreement
	return agreementObject{
		ID: a.ID, Process: s.Process, State: state, Account: a.Account,
		Holder: party(a.Holder, a.Profiles.Holder), Counterparty: party(a.Counterparty, a.Profiles.Counterparty),
	}
}

// holdersOf returns the ids of the accounts of a limited key. An alias counts only by its account of today, because the agreement may
// be that of the customer who had it before.
func (a *API) holdersOf(r *rest.Request) (accounts []string, _ error) {
	viewer, err := a.Resolve(r.Context(), r.Viewer)
	for _, name := range viewer.Accounts {
		if party := public.ParseAccount(name); party.Type == public.AccountID {
			accounts = append(accounts, party.ID)
		}
	}
	return accounts, err
}

func (a *API) listAgreements(r *rest.Request) (rest.Response, error) {
	if a.Store == nil {
		return rest.Response{}, rest.Errorf(rest.NotSupported, "lists need an operations store, and this node has none")
	}
	limit, err := r.Limit(defaultPage, maxPage)
	if err != nil {
		return rest.Response{}, err
	}
	filter, query, page := ops.AgreementFilter{Tenant: r.Tenant.ID}, r.URL.Query(), agreementList{Items: []agreementObject{}}
	if filter.Accounts, err = a.holdersOf(r); err != nil {
		return rest.Response{}, err
	}
	switch account, isLimited := query.Get("account"), len(r.Viewer.Accounts) > 0; {
	case query.Has("account") && isLimited && !slices.Contains(filter.Accounts, account):
		return rest.Response{}, rest.Errorf(rest.NotFound, "the credential lists no such account")
	case query.Has("account"):
		filter.Accounts = []string{account}
	case isLimited && len(filter.Accounts) == 0:
		return rest.OK(page), nil
	}
	rows, err := a.Store.Agreements(r.Context(), filter, ops.Page{Limit: limit, After: query.Get("after")})
	if errors.Is(err, ops.ErrCursor) {
		return rest.Response{}, rest.Invalid("after", "must be the next of an earlier page")
	}
	for _, row := range rows.Items {
		page.Items = append(page.Items, showAgreement(row.Subject, row.State))
	}
	page.Next = rows.Next
	return rest.OK(page), err
}

func (a *API) cancelAgreement(r *rest.Request) (rest.Response, error) {
	if err := r.Decode("Empty", &struct{}{}); err != nil {
		return rest.Response{}, err
	}
	id, unknown := r.PathValue("id"), rest.Errorf(rest.NotFound, "this tenant has no such agreement")
	if len(id) > maxID {
		return rest.Response{}, unknown
	}
	view, err := a.Engine.Lookup(r.Context(), journal.KeyOfAgreement(r.Tenant.ID, id))
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return rest.Response{}, err
	}
	subject, found := entry.AgreementIn(view)
	if !found {
		return rest.Response{}, unknown
	}
	agreement := subject.Agreement
	// The key that has opened it can always stop it, also while the account system is down.
	if isOwn := agreement.ByLimitedKey && agreement.CreatedBy == r.Viewer.Caller; len(r.Viewer.Accounts) > 0 && !isOwn {
		switch holders, err := a.holdersOf(r); {
		case err != nil:
			return rest.Response{}, err
		case !slices.Contains(holders, agreement.Account):
			return rest.Response{}, unknown
		}
		return rest.Response{}, rest.Errorf(rest.Forbidden, "a limited key can cancel only the agreements that it has opened")
	}
	switch state, err := a.Agreements.Cancel(r.Context(), view); {
	case err != nil:
		return rest.Response{}, err
	case state == contract.AgreementCompleted:
		return rest.Response{}, rest.Errorf(rest.InvalidState, "the agreement is COMPLETED")
	}
	auth.NoteEffect(r.Context(), "agreement %s is cancelled", id)
	return rest.OK(showAgreement(subject, contract.AgreementCancelled)), nil
}
