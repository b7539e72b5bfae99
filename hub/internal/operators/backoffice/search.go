package backoffice

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// search serves GET /api/v1/search?q=…: anything that an operator has in hand.
func (a *API) search(r *request) (any, error) {
	text, err := searchText(r)
	if err != nil {
		return nil, err
	}
	ctx := r.Context()
	found, err := a.store.Search(ctx, text)
	if err != nil {
		return nil, err
	}
	maskRejections(ctx, found.Rejections)
	found.Others = append(found.Others, a.searchKeys(ctx, text)...)
	if !auth.Masked(ctx) { // a hit would reveal a name that the caller may not see
		named, err := ops.NewPaymentRecords(a.store).OfHolder(ctx, text)
		if err != nil {
			return nil, err
		}
		for _, t := range named {
			if !slices.ContainsFunc(found.Transfers, func(o ops.Transfer) bool { return o.InstanceKey == t.InstanceKey }) {
				found.Transfers = append(found.Transfers, t)
			}
		}
	}
	err = addSequels(ctx, a.store, pointersTo(found.Transfers)...)
	return found, err
}

// searchKeys finds an API key by its id or its client's name. A search must work without the engine, so a failure is only logged.
func (a *API) searchKeys(ctx context.Context, text string) []ops.Hit {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	text = strings.TrimSpace(text)
	keys, err := a.kinds.admin.KeysNamed(ctx, text)
	if err != nil {
		a.log.Warn("the issued API keys could not be searched", "error", err)
	}
	if len(keys) == 0 {
		return nil
	}
	return []ops.Hit{{Kind: "keys", ID: text}}
}

// maxSearch has room for an SMS of several parts.
const maxSearch = 1000

var lineBreaks = strings.NewReplacer("\r", " ", "\n", " ", "\t", " ")

// searchText reads the parameter q, which may be longer than others and have several lines.
func searchText(r *request) (string, error) {
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return "", wrong("invalid query string: %v", err)
	}
	text := lineBreaks.Replace(values.Get("q"))
	if !action.Printable(text, maxSearch) {
		return "", wrong("q must be printable text of at most %d bytes", maxSearch)
	}
	if len(values["q"]) > 0 {
		values["q"][0] = ""
	}
	_, err = checkQuery(r, values, "q")
	return text, err
}
