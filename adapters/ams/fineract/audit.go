package fineract

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/wire"
)

// Fineract lists transactions only by account. Its audit trail has the commands of all accounts, each with the time at which it was
// made, whatever the business date was. It does not say which commands have failed, so only the books show what a command has done.

// period includes from and excludes to.
type period struct{ from, to time.Time }

func (p period) has(t time.Time) bool { return !t.Before(p.from) && t.Before(p.to) }

// audit is a command in the audit trail.
type audit struct {
	ID       int64  `json:"id"`
	Action   string `json:"actionName"`
	Made     int64  `json:"madeOnDate"` // Unix milliseconds
	Resource int64  `json:"resourceId"`
	Command  string `json:"commandAsJson"`
	URL      string `json:"url"`
	LoanID   int64  `json:"loanId"`
	Loan     string `json:"loanAccountNo"`
}

func (a audit) at() time.Time { return time.UnixMilli(a.Made).UTC() }

// processed reports that a command is known to have succeeded. That is never known of the interoperation API's.
func (a audit) processed() bool { return a.Resource != 0 }

func (c *core) audits(ctx context.Context, filter string, offset, limit int) ([]audit, error) {
	read := ask[struct {
		Items []audit `json:"pageItems"`
	}](ctx, c, fmt.Sprintf("/audits?%s&paged=true&orderBy=id&offset=%d&limit=%d", filter, offset, limit))
	page, _ := read.Value()
	return page.Items, read.Err()
}

// widestZone is how far the time zone in which Fineract reads a filter can be from UTC.
const widestZone = 14 * time.Hour

func timeFilter(name string, t time.Time) string {
	return url.Values{name: {t.UTC().Format(time.DateTime)}}.Encode()
}

const timeFormat = "&locale=en&dateFormat=yyyy-MM-dd+HH:mm:ss"

// commands visits the commands of a period, oldest first. An empty action is any.
func (c *core) commands(ctx context.Context, entity, action string, p period, visit func(audit) error) error {
	all := "includeJson=true&entityName=" + entity
	if action != "" {
		all += "&actionName=" + action
	}
	filter := all + "&" + timeFilter("makerDateTimeFrom", p.from.Add(-widestZone)) + timeFormat
	offset := 0
	page, err := c.audits(ctx, filter, offset, pageSize)
	if err != nil { // the filter fails in Fineract 1.10, so the first command is found by doubling and halving
		filter, err = all, nil
		offset = first(func(i int) bool {
			if err == nil {
				page, err = c.audits(ctx, filter, i, 1)
			}
			return len(page) == 0 || !page[0].at().Before(p.from.Add(-time.Minute))
		})
		if err == nil {
			page, err = c.audits(ctx, filter, offset, pageSize)
		}
	}
	for last := int64(0); err == nil; page, err = c.audits(ctx, filter, offset, pageSize) {
		for _, a := range page {
			if a.at().After(p.to.Add(time.Hour)) { // ids follow the times only roughly
				return nil
			}
			if a.ID > last && p.has(a.at()) {
				if err := visit(a); err != nil {
					return err
				}
			}
			last = max(last, a.ID)
		}
		if len(page) < pageSize {
			return nil
		}
		offset += pageSize
	}
	return err
}

// trailCovers returns why the audit trail may lack commands from a time on; nil if it has them all.
func (c *core) trailCovers(ctx context.Context, from time.Time) error {
	user, err := c.user(ctx)
	if err != nil {
		return err
	}
	if user.Office != headOffice {
		return errors.New("the user is not of the head office, so Fineract hides commands from it")
	}
	// A purge removes the oldest commands that were processed, and leaves those that failed.
	oldest, err := c.audits(ctx, "includeJson=false", 0, pageSize)
	if err != nil {
		return err
	}
	for i, a := range oldest {
		gapless := a.ID == int64(i+1)
		neverPurged := gapless && (a.processed() || i == len(oldest)-1)
		reachesBack := a.processed() && a.at().Before(from)
		if neverPurged || reachesBack {
			return nil
		}
	}
	earlier, err := c.audits(ctx, "sortOrder=DESC&"+timeFilter("makerDateTimeTo", from.Add(-widestZone))+timeFormat, 0, pageSize)
	if err != nil || slices.ContainsFunc(earlier, func(a audit) bool { return a.processed() && a.at().Before(from) }) {
		return err
	}
	return errors.New("older commands have been purged")
}

// prepared is the body of a command of the interoperation API.
type prepared struct {
	Account ams.Account `json:"accountId"`
	Code    string      `json:"transferCode"`
	Amount  amountBody  `json:"amount"`
	Fee     amountBody  `json:"fspFee"`
	Role    string      `json:"transactionRole"`
	Note    string      `json:"note"`
	// booking is true if a booking was sent for it, which may have failed.
	booking bool
}

// unreleased reads the holds that were sent in a period and not released in it.
func (c *core) unreleased(ctx context.Context, when period) (holds []prepared, err error) {
	type transfer struct {
		account ams.Account
		code    string
	}
	open := map[transfer]prepared{}
	err = c.commands(ctx, "INTERTRANSFER", "", when, func(a audit) error {
		var p prepared
		if json.Unmarshal([]byte(a.Command), &p) != nil || p.Role != rolePayer {
			return nil
		}
		id := transfer{p.Account, p.Code}
		switch hold, known := open[id]; {
		case a.Action == actionPrepare && !known:
			open[id] = p
		case a.Action == actionCreate && known:
			hold.booking = true
			open[id] = hold
		case a.Action == actionRelease:
			delete(open, id)
		}
		return nil
	})
	for _, p := range open {
		holds = append(holds, p)
	}
	return holds, err
}

// audited finds the PREPAREs that an open hold may come from: the references of payhub's holds, and the number of other programs'.
func (h *holdSearch) audited(
	ctx context.Context, s savings, open ams.HeldAmount, lag int,
) (references []ams.Reference, foreign int, err error) {
	when := period{open.Placed.AddDate(0, 0, -1), open.Placed.AddDate(0, 0, 2+lag)} // the day in any time zone
	commands, read := h.trails[when]
	if !read {
		if commands, err = h.unreleased(ctx, when); err != nil {
			return nil, 0, err
		}
		h.trails[when] = commands
	}
	var booked map[string]bool
	for _, p := range commands {
		amount, _ := wire.Amount(p.Amount.Amount, p.Amount.Currency)
		fee, _ := wire.Amount(p.Fee.Amount, p.Fee.Currency) // absent is zero
		if p.Account != open.Account || amount.Minor+fee.Minor != open.Amount.Minor {
			continue
		}
		if p.booking && booked == nil {
			if booked, err = h.withdrawals(ctx, s, when.from); err != nil {
				return nil, 0, err
			}
		}
		if booked[p.Code] && p.booking {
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

// withdrawals returns the receipt numbers of an account's withdrawals from a day on.
func (c *core) withdrawals(ctx context.Context, s savings, from time.Time) (map[string]bool, error) {
	codes := map[string]bool{}
	read := c.history(ctx, s, search{types: []int{typeWithdrawal}, from: from, keep: func(t transaction) bool {
		codes[t.Payment.Receipt] = true
		return false
	}})
	return codes, read.Err()
}
