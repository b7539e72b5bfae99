package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/wire"
)

// prepared is the body of a PREPARE that Fineract has executed.
type prepared struct {
	Account ams.Account `json:"accountId"`
	Amount  amountBody  `json:"amount"`
	Fee     amountBody  `json:"fspFee"`
	Role    string      `json:"transactionRole"`
	Note    string      `json:"note"`
}

type auditPage struct {
	Items []struct {
		Made    int64  `json:"madeOnDate"` // Unix milliseconds
		Command string `json:"commandAsJson"`
	} `json:"pageItems"`
}

func (c *core) audits(ctx context.Context, offset, limit int) (auditPage, error) {
	read := ask[auditPage](ctx, c, fmt.Sprintf(
		"/audits?actionName=PREPARE&entityName=INTERTRANSFER&processingResult=1&includeJson=true&paged=true&orderBy=id&offset=%d&limit=%d", offset, limit))
	page, _ := read.Value()
	return page, read.Err()
}

// trail reads the PREPAREs of a day in any time zone. Filters by date and totals do not work in Fineract 1.10, so it finds the first by
// doubling and halving.
func (c *core) trail(ctx context.Context, day time.Time) (commands []prepared, err error) {
	from, to := day.AddDate(0, 0, -1).UnixMilli(), day.AddDate(0, 0, 2).UnixMilli()
	var page auditPage
	offset := first(func(i int) bool {
		if err == nil {
			page, err = c.audits(ctx, i, 1)
		}
		return len(page.Items) == 0 || page.Items[0].Made >= from
	})
	for ; err == nil; offset += pageSize {
		page, err = c.audits(ctx, offset, pageSize)
		for _, item := range page.Items {
			if item.Made >= to {
				return commands, nil
			}
			var p prepared
			if json.Unmarshal([]byte(item.Command), &p) == nil && p.Role == rolePayer {
				commands = append(commands, p)
			}
		}
		if len(page.Items) < pageSize {
			break
		}
	}
	return commands, err
}

// audited finds the PREPAREs that an open hold may come from: the references of payhub's holds, and the number of other programs'.
func (h *holdSearch) audited(ctx context.Context, open ams.HeldAmount) (references []ams.Reference, foreign int, err error) {
	commands, read := h.trails[open.Placed]
	if !read {
		if commands, err = h.trail(ctx, open.Placed); err != nil {
			return nil, 0, err
		}
		h.trails[open.Placed] = commands
	}
	for _, p := range commands {
		amount, _ := wire.Amount(p.Amount.Amount, p.Amount.Currency)
		fee, _ := wire.Amount(p.Fee.Amount, p.Fee.Currency) // absent is zero
		if p.Account != open.Account || amount.Minor+fee.Minor != open.Amount.Minor {
			continue
		}
		if reference, ours := strings.CutPrefix(p.Note, string(ams.OperationHold)+" "); ours {
			references = append(references, ams.Reference(reference))
		} else {
			foreign++
		}
	}
	return references, foreign, nil
}
