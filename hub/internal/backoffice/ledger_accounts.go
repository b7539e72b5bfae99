package backoffice

import (
	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// LedgerAccount is a customer's account in a built-in ledger.
type LedgerAccount struct {
	Account string `json:"account"`
	contract.AccountDetails
	Status     ams.Standing      `json:"status"`
	Balance    string            `json:"balance"`
	Held       string            `json:"held"`
	Available  string            `json:"available"`
	Attributes map[string]string `json:"accountAttributes,omitempty"`
}

// listAccounts serves GET /api/v1/ledgers/{tenant}/accounts.
func (a *placeAPI) listAccounts(r *request) (any, error) {
	q, err := r.query("after", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := q.number("limit", 50, 1000)
	if err != nil {
		return nil, err
	}
	books, err := a.kinds.LedgerOf(r.PathValue("tenant"))
	if err != nil {
		return nil, err
	}
	accounts, err := books.Customers(r.Context(), ams.Account(q.Get("after")), limit+1)
	page := ops.List[LedgerAccount]{Items: []LedgerAccount{}}
	if len(accounts) > limit {
		accounts, page.Next = accounts[:limit], string(accounts[limit-1].Account)
	}
	for _, s := range accounts {
		details := contract.AccountDetails{Holder: s.Holder, Currency: string(s.Ledger.Currency)}
		for _, alias := range s.Aliases {
			details.Aliases = append(details.Aliases, contract.AccountAlias(alias))
		}
		page.Items = append(page.Items, LedgerAccount{
			string(s.Account), details, s.Standing, s.Ledger.Decimal(), s.Held.Decimal(), s.Available.Decimal(), s.Attributes,
		})
	}
	return page, err
}
