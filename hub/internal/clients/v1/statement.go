package v1

import (
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/payment/public"
)

var statementParameters = []string{"subId", "createdFrom", "createdBefore", "after", "limit"}

type statementPage struct {
	Items []public.StatementEntry `json:"items"`
	Next  string                  `json:"next,omitempty"`
}

// statement lists what the hub's payments have moved on one account. It is the list of payments as a key for only that account sees it.
func (h payments) statement(r *rest.Request) (rest.Response, error) {
	account, err := listedAccount(r)
	if err != nil {
		return rest.Response{}, err
	}
	r.Viewer.Accounts = []string{public.Account(account)}
	payments, err := h.page(r)
	page := statementPage{Items: []public.StatementEntry{}, Next: payments.Next}
	for _, p := range payments.Items {
		page.Items = append(page.Items, public.StatementEntries(p)...)
	}
	return rest.OK(page), err
}
