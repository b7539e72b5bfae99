package v1

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

const (
	defaultPage = 50
	maxPage     = 200
)

var listParameters = []string{
	"state", "kind", "createdFrom", "createdBefore", "reference", "batch", "original", "account", "party", "after", "limit",
}

type paymentList struct {
	Items []public.Payment `json:"items"`
	Next  string           `json:"next,omitempty"`
}

func (h payments) list(r *rest.Request) (rest.Response, error) {
	page, err := h.page(r)
	return rest.OK(page), err
}

// page narrows the rows in the store, and then applies the exact conditions to each object. So a page may be short.
func (h payments) page(r *rest.Request) (paymentList, error) {
	if h.Store == nil {
		return paymentList{}, rest.Errorf(rest.NotSupported, "lists need an operations store, and this node has none")
	}
	limit, err := r.Limit(defaultPage, maxPage)
	if err != nil {
		return paymentList{}, err
	}
	if r.Viewer, err = h.Resolve(r.Context(), r.Viewer); err != nil {
		return paymentList{}, err
	}
	query := r.URL.Query()
	filter, err := h.filter(r, query)
	if err != nil {
		return paymentList{}, err
	}
	rows, err := h.Store.CallerPayments(r.Context(), filter, ops.Page{Limit: limit, After: query.Get("after")})
	if errors.Is(err, ops.ErrCursor) {
		return paymentList{}, rest.Invalid("after", "must be the next of an earlier page")
	}
	if err != nil {
		return paymentList{}, err
	}
	page := paymentList{Items: []public.Payment{}, Next: rows.Next}
	for _, row := range rows.Items {
		p, err := h.listed(r.Context(), row)
		if err != nil {
			return paymentList{}, err
		}
		if p == nil || !r.Viewer.Sees(p) {
			continue
		}
		shown, err := h.Show(r.Context(), p, r.Viewer)
		if err != nil {
			return paymentList{}, err
		}
		if matches(shown, query) {
			page.Items = append(page.Items, shown)
		}
	}
	return page, nil
}

func (h payments) filter(r *rest.Request, query url.Values) (ops.CallerFilter, error) {
	f := ops.CallerFilter{Tenant: r.Tenant.ID, State: contract.State(query.Get("state"))}
	if err := r.CheckQuery(map[string]string{"state": "State", "kind": "Kind"}); err != nil {
		return f, err
	}
	var err error
	if f.Started.From, err = boundOf(r, "createdFrom"); err != nil {
		return f, err
	}
	if f.Started.To, err = boundOf(r, "createdBefore"); err != nil {
		return f, err
	}
	f.Names, f.Party = []string{query.Get("reference"), query.Get("batch")}, query.Get("party")
	if id := query.Get("original"); id != "" && len(id) <= maxID {
		switch original, err := h.find.byID(r.Context(), r.Viewer, id); {
		case err == nil:
			id = original.Terms.TransactionID
			query.Set("original", public.ID(original.Terms))
		case !errors.Is(err, sdk.ErrNotFound):
			return f, err
		}
		f.Names = append(f.Names, id)
	}
	if id := query.Get("account"); id != "" {
		if !r.Viewer.Covers(contract.Party{Type: public.AccountID, ID: id}) { // Even the cursor of an empty page tells of payments.
			return f, rest.Errorf(rest.NotFound, "the credential lists no such account")
		}
		f.Customers, f.CustomersMayBeOthers = []string{id}, len(r.Viewer.Accounts) == 0
		return f, nil
	}
	for _, account := range r.Viewer.Accounts {
		f.Customers = append(f.Customers, public.ParseAccount(account).ID)
	}
	return f, nil
}

// boundOf returns a query parameter as a bound of an [ops.Period]. It rounds up, because payments begin at whole milliseconds.
func boundOf(r *rest.Request, name string) (int64, error) {
	t, err := r.Time(name)
	if err != nil || !r.URL.Query().Has(name) {
		return 0, err
	}
	return max(t.Add(time.Millisecond-1).UnixMilli(), 1), nil // 0 would mean no bound
}

// listed returns the payment of a row, and nil for a request whose transfer has a row of its own.
func (h payments) listed(ctx context.Context, row ops.Transfer) (*payment.Payment, error) {
	if row.HasJournal() {
		return row.Payment, nil
	}
	p, err := h.find.current(ctx, row)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return nil, nil
	case err != nil, row.Request && payment.StageOf(p.Payment) == 0:
		return nil, err
	}
	return p.Payment, nil
}

func matches(p public.Payment, query url.Values) bool {
	values := map[string]string{
		"state": string(p.State), "kind": string(p.Kind), "reference": p.Reference, "batch": p.Links.Batch, "original": p.Links.Original,
	}
	for name, value := range values {
		if query.Has(name) && query.Get(name) != value {
			return false
		}
	}
	if party := query.Get("party"); query.Has("party") && party != p.From.ID && party != p.To.ID {
		return false
	}
	isAtAccount := func(l public.Leg) bool { return l.Account != "" && l.Account == query.Get("account") }
	return !query.Has("account") || slices.ContainsFunc(p.Legs, isAtAccount)
}
