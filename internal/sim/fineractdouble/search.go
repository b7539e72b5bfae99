package fineractdouble

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/big"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

func number(query url.Values, name string, usual int) int {
	if n, err := strconv.Atoi(query.Get(name)); err == nil && n >= 0 {
		return n
	}
	return usual
}

func window[T any](all []T, from, limit int) []T {
	from = min(from, len(all))
	return all[from : from+min(limit, len(all)-from)]
}

// beyond returns a test of whether an amount lies on one side of a bound. No amount is beyond an empty one.
func beyond(text string, side int) func(money.Amount) bool {
	bound, set := new(big.Rat).SetString(text)
	var left, right, factor big.Int
	return func(a money.Amount) bool {
		if !set {
			return false
		}
		left.Mul(factor.SetInt64(a.Minor), bound.Denom())
		right.Set(bound.Num())
		for scale, _ := a.Currency.Scale(); scale > 0; scale-- {
			right.Mul(&right, factor.SetInt64(10))
		}
		return left.Cmp(&right) == side
	}
}

// searchTransactions lists a page of an account's transactions, newest first unless sortOrder is ASC. Its offset counts pages.
func searchTransactions(c *call) answer {
	a, query := c.bank.byID(c.PathValue("id")), c.URL.Query()
	if a == nil {
		return answer{200, map[string]any{"total": 0, "content": []any{}}}
	}
	var types []int
	for text := range strings.SplitSeq(query.Get("types"), ",") {
		if kind, err := strconv.Atoi(text); err == nil {
			types = append(types, kind)
		}
	}
	below, above := beyond(query.Get("fromAmount"), -1), beyond(query.Get("toAmount"), 1)
	found, byType := []any{}, query.Has("types")
	for _, l := range a.lines {
		switch {
		case byType && !slices.Contains(types, l.kind):
		case below(l.amount), above(l.amount):
		case l.at.Format(time.DateOnly) < query.Get("fromDate"):
		case query.Has("toDate") && l.at.Format(time.DateOnly) > query.Get("toDate"):
		default:
			found = append(found, transaction(a, l))
		}
	}
	if query.Get("sortOrder") != "ASC" {
		slices.Reverse(found)
	}
	limit := number(query, "limit", 50)
	return answer{200, map[string]any{"total": len(found), "content": window(found, number(query, "offset", 0)*limit, limit)}}
}

// queryTransactions lists the transactions with an id or a ref_no, which are the only filters that the simulator knows.
func queryTransactions(c *call) answer {
	var in struct {
		Request struct {
			BaseQuery struct {
				ColumnFilters [1]struct {
					Column  string
					Filters [1]struct{ Values [1]string }
				}
			}
		}
	}
	a := c.bank.byID(c.PathValue("id"))
	if json.NewDecoder(c.Body).Decode(&in) != nil || a == nil {
		return bare(400)
	}
	filter, found := in.Request.BaseQuery.ColumnFilters[0], []any{}
	for _, l := range slices.Backward(a.lines) {
		row := map[string]any{
			"id": l.id, "ref_no": fmt.Sprint("ref-", cmp.Or(l.charges, l.id)), "transaction_type_enum": l.kind, "amount": decimal(l.amount), "is_reversed": l.reversed,
		}
		if fmt.Sprint(row[filter.Column]) == filter.Filters[0].Values[0] {
			found = append(found, row)
		}
	}
	return answer{200, map[string]any{"total": len(found), "content": found}}
}

// searchSavings finds a savings account by its account number or external id.
func searchSavings(c *call) answer {
	wanted, found := c.URL.Query().Get("query"), []any{}
	for _, a := range c.bank.accounts {
		if a.number() == wanted || a.externalID == wanted {
			found = append(found, map[string]any{
				"entityId": a.id, "entityAccountNo": a.number(), "entityExternalId": a.externalID,
				"entityType": "SAVING",
			})
		}
	}
	return answer{200, found}
}
