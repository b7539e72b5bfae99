package fineractdouble

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
)

// audited is a command in the audit trail.
type audited struct {
	id             int
	action, entity string
	path, body     string
	at             time.Time
	failed         bool
	loan           *loan
}

// audit records a command that was executed or rejected.
func (b *bank) audit(c *call, todo command, at time.Time, a answer) {
	body, _ := json.Marshal(c.body) // it was read from JSON
	entry := audited{
		id: b.purged + len(b.audits) + 1, action: strings.ToUpper(todo.actionOf(c.Request)), entity: todo.entity,
		path: strings.TrimPrefix(c.URL.Path, Root), body: string(body), at: at, failed: a.status != http.StatusOK,
	}
	if todo.entity == "LOAN" {
		entry.loan = b.loanOf(c)
	}
	b.audits = append(b.audits, entry)
}

// PurgeAudits empties a tenant's audit trail, as Fineract's job that purges commands does. Their idempotency keys stay.
func (s *Server) PurgeAudits(tenant string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.banks[tenant]
	b.purged, b.audits = b.purged+len(b.audits), nil
}

// listAudits lists a page of the audit trail, oldest first unless sortOrder is DESC. It reads the times of a filter as UTC.
func listAudits(c *call) answer {
	query := c.URL.Query()
	var found []audited
	for _, a := range c.bank.audits {
		switch at := a.at.UTC().Format(time.DateTime); {
		case cmp.Or(query.Get("actionName"), a.action) != a.action, !strings.HasPrefix(a.entity, query.Get("entityName")):
		case at < query.Get("makerDateTimeFrom"), at > cmp.Or(query.Get("makerDateTimeTo"), at):
		default:
			found = append(found, a)
		}
	}
	if query.Get("sortOrder") == "DESC" {
		slices.Reverse(found)
	}
	items := []any{}
	for _, a := range window(found, number(query, "offset", 0), number(query, "limit", 200)) {
		item := map[string]any{"id": a.id, "actionName": a.action, "madeOnDate": a.at.UnixMilli(), "url": a.path}
		if !a.failed && a.entity != "INTERTRANSFER" { // nothing else shows the result, as in 1.14 on PostgreSQL
			item["resourceId"] = 1
		}
		if query.Get("includeJson") == "true" {
			item["commandAsJson"] = a.body
		}
		if a.loan != nil {
			item["loanId"], item["loanAccountNo"] = a.loan.id, a.loan.number
		}
		items = append(items, item)
	}
	return answer{200, map[string]any{"totalFilteredRecords": len(items), "pageItems": items}} // not the total, as in 1.10 on PostgreSQL
}
