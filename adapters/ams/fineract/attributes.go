package fineract

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"

	"github.com/payhub/payhub/adapters/ams"
)

// accountColumn is the column by which a data table on savings accounts names the account of a row.
const accountColumn = "savings_account_id"

var _ ams.AttributeReader = (*core)(nil)

// dataTable has the rows of one account.
type dataTable struct {
	Columns []struct {
		Name string `json:"columnName"`
	} `json:"columnHeaders"`
	Rows []struct {
		Values []json.RawMessage `json:"row"`
	} `json:"data"`
}

// AccountAttributes implements ams.AttributeReader. It returns the columns of a savings account's row in Options.AttributesTable.
func (c *core) AccountAttributes(ctx context.Context, id ams.Account) ams.Outcome[map[string]string] {
	_, isLoan := id.Loan()
	_, isLedger := ledgerID(id)
	if c.options.AttributesTable == "" || isLoan || isLedger {
		return ams.Done[map[string]string](nil)
	}
	return then(c.savings(ctx, id), func(s savings) ams.Outcome[map[string]string] {
		// Fineract's other form of the response is not valid JSON if a value has a backslash or a line break.
		path := fmt.Sprintf("/datatables/%s/%d?genericResultSet=true", url.PathEscape(c.options.AttributesTable), s.ID)
		read := ask[dataTable](ctx, c, path)
		table, isRead := read.Value()
		attributes, err := table.attributesOf(s.ID)
		if !isRead { // A rejection would count as an account without attributes.
			err = read.Err()
		}
		if err != nil {
			return ams.NotSent[map[string]string](fmt.Errorf("fineract's data table %q: %v", c.options.AttributesTable, err))
		}
		return ams.Done(attributes)
	})
}

// attributesOf rejects the row of a table on clients or loans, because their ids are those of other customers' accounts.
func (t dataTable) attributesOf(account int64) (map[string]string, error) {
	switch {
	case len(t.Columns) == 0:
		return nil, errors.New("the response has no columns")
	case len(t.Rows) == 0:
		return nil, nil
	case len(t.Rows) > 1:
		return nil, errors.New("an account has several rows: create the table without multiRow")
	case len(t.Rows[0].Values) != len(t.Columns):
		return nil, errors.New("the row does not have one value for each column")
	}
	attributes := map[string]string{}
	for i, value := range t.Rows[0].Values {
		var text string
		if json.Unmarshal(value, &text) != nil {
			text = string(value)
		}
		if text != "" {
			attributes[t.Columns[i].Name] = text
		}
	}
	if attributes[accountColumn] != strconv.FormatInt(account, 10) {
		return nil, errors.New("the row is not that of the account: create the table on m_savings_account")
	}
	delete(attributes, accountColumn)
	return attributes, nil
}
