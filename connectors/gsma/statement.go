package gsma

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// StatementEntry is one transaction on the statement of an account.
type StatementEntry struct {
	Transaction
	// DisplayType is the provider's name for the type of the transaction.
	DisplayType string `json:"displayType,omitempty"`
}

// Sides reports whether the entry debits a party, and whether it credits it.
func (e StatementEntry) Sides(party contract.Party) (debits, credits bool) {
	id := accountID(party)
	return slices.Contains(e.DebitParty, id), slices.Contains(e.CreditParty, id)
}

// statementPage is the limit of one request. A provider may return fewer entries, so only an empty page ends a statement.
const statementPage = 500

// StatementEntries returns a page of the entries that a party's account has between two times. offset entries are skipped.
func (c *Client) StatementEntries(ctx context.Context, party contract.Party, from, to time.Time, offset int) ([]StatementEntry, error) {
	id := accountID(party)
	query := url.Values{
		"fromDateTime": {from.UTC().Format(time.RFC3339Nano)}, "toDateTime": {to.UTC().Format(time.RFC3339Nano)},
		"limit": {strconv.Itoa(statementPage)}, "offset": {strconv.Itoa(offset)},
	}
	path := "/accounts/" + url.PathEscape(id.Key) + "/" + url.PathEscape(id.Value) + "/statemententries?" + query.Encode()
	var entries []StatementEntry
	_, err := c.call(ctx, http.MethodGet, path, nil, nil, &entries)
	return entries, err
}
