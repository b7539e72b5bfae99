package blnkdouble

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"time"
)

// A page has at most mostRows rows. Who asks for more is not told so, and gets usualRows.
const (
	mostRows  = 100
	usualRows = 20
)

func (s *Server) filterTransactions(r *http.Request) (int, any) { return filter(r, s.transactions) }
func (s *Server) filterBalances(r *http.Request) (int, any)     { return filter(r, s.balances) }
func (s *Server) filterIdentities(r *http.Request) (int, any)   { return filter(r, s.identities) }

// row is a row with its columns.
type row interface{ column(name string) string }

func (t *Transaction) column(name string) string {
	switch name {
	case "transaction_id":
		return t.ID
	case "parent_transaction":
		return t.Parent
	case "reference":
		return t.Reference
	case "source":
		return t.Source
	case "destination":
		return t.Destination
	case "status":
		return t.Status
	case "created_at":
		return t.CreatedAt.UTC().Format(time.RFC3339)
	default:
		return ""
	}
}

func (b *Balance) column(name string) string {
	return map[string]string{"balance_id": b.ID, "identity_id": b.IdentityID, "inflight_debit_balance": strconv.FormatInt(b.InflightDebit, 10)}[name]
}

func (i Identity) column(name string) string {
	return map[string]string{"phone_number": i.PhoneNumber, "email_address": i.EmailAddress}[name]
}

// condition is one filter of a request.
type condition struct {
	Field, Operator, Value string
	Values                 []string
}

func (c condition) excludes(r row) bool {
	switch value := r.column(c.Field); c.Operator {
	case "eq":
		return value != c.Value
	case "ne":
		return value == c.Value
	case "gt":
		return value <= c.Value
	case "gte":
		return value < c.Value
	case "lt":
		return value >= c.Value
	case "in":
		return !slices.Contains(c.Values, value)
	default:
		return true
	}
}

// filter lists a page of the rows that meet every condition: the newest first, unless another order is asked for.
func filter[T row](r *http.Request, rows []T) (int, any) {
	var in struct {
		Filters []condition `json:"filters"`
		Limit   int         `json:"limit"`
		SortBy  string      `json:"sort_by"`
		Order   string      `json:"sort_order"`
	}
	if json.NewDecoder(r.Body).Decode(&in) != nil {
		return refuse(400, "GEN_INVALID_INPUT", "invalid input")
	}
	if in.Limit <= 0 || in.Limit > mostRows {
		in.Limit = usualRows
	}
	found := []T{}
	for _, row := range rows {
		if !slices.ContainsFunc(in.Filters, func(c condition) bool { return c.excludes(row) }) {
			found = append(found, row)
		}
	}
	slices.SortStableFunc(found, func(a, b T) int { return cmp.Compare(a.column(in.SortBy), b.column(in.SortBy)) })
	if in.Order != "asc" {
		slices.Reverse(found)
	}
	return 200, found[:min(len(found), in.Limit)]
}
