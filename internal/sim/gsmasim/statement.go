package gsmasim

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/gsma"
)

// statement lists the finished transactions of any party, also of one without a wallet. Both ends of the period count.
func (p *Provider) statement(w http.ResponseWriter, r *http.Request) {
	from, fromErr := time.Parse(time.RFC3339, r.FormValue("fromDateTime"))
	to, toErr := time.Parse(time.RFC3339, r.FormValue("toDateTime"))
	offset, offsetErr := strconv.Atoi(cmp.Or(r.FormValue("offset"), "0"))
	limit, limitErr := strconv.Atoi(cmp.Or(r.FormValue("limit"), "50"))
	if cmp.Or(fromErr, toErr, offsetErr, limitErr) != nil || offset < 0 || limit < 0 {
		refuse(w, http.StatusBadRequest, "validation", "formatError")
		return
	}
	party := gsma.AccountID{Key: r.PathValue("type"), Value: r.PathValue("id")}
	p.mu.Lock()
	defer p.mu.Unlock()
	entries := []gsma.StatementEntry{}
	for _, made := range p.order {
		t := made.transaction
		own := slices.Contains(t.DebitParty, party) || slices.Contains(t.CreditParty, party)
		if !own || made.state == gsma.Pending || made.finished.Before(from) || made.finished.After(to) {
			continue
		}
		entry := gsma.StatementEntry{Transaction: t, DisplayType: t.Type}
		entry.Type, entry.Requesting = "", "" // the API's entries have neither
		entry.CreationDate = made.finished.UTC().Format(time.RFC3339Nano)
		entries = append(entries, entry)
	}
	entries = entries[min(offset, len(entries)):]
	answer(w, http.StatusOK, entries[:min(limit, len(entries))])
}
