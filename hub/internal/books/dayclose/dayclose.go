// Package dayclose works out a tenant's positions at the end of a day, from the figures of its reconciliation runs and the days that
// were signed. It is pure.
//
// Each place and currency has one position. That of the books is what payments have added to the tenant's accounts. That of a rail or
// of another tenant is what that place owes the tenant. Positions begin with the first signed day.
//
// A signed day never changes. What a later run finds beyond its entries is an adjustment, which the next day to be signed books.
package dayclose

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// Figures are what is signed.
type Figures struct {
	Tenant   string `json:"tenantId"`
	Date     string `json:"date"`
	TimeZone string `json:"timeZone"`
	// Run is the reconciliation that they come from, and ReadAt when that began. EndsAt is the end of the day.
	Run    string `json:"reconciliationId"`
	ReadAt int64  `json:"readAt"`
	EndsAt int64  `json:"endsAt"`
	// Previous is the signed day that the opening positions continue.
	Previous  string     `json:"previous,omitempty"`
	Positions []Position `json:"positions"`
	// Entries are the day's own, and the adjustments of earlier days under their dates.
	Entries    []ops.DayEntry `json:"entries"`
	OpenBreaks int64          `json:"openBreaks"`
	// Unreconciled are the rails that have payments and no statement.
	Unreconciled []string `json:"withoutStatement"`
	Warnings     []string `json:"warnings"`
	// OpenItems add up to the Difference of each position that has one.
	OpenItems []ops.OpenItem `json:"openItems,omitempty"`
	// AccountCodes are the tenant's own names for the accounts of the journal.
	AccountCodes map[string]string `json:"accountCodes,omitempty"`
	// OpenWork is set when the signature is requested.
	OpenWork *OpenWork `json:"openWork,omitempty"`
}

// OpenWork is a tenant's list of work.
type OpenWork struct {
	Count int64 `json:"count"`
	// Items are the oldest, up to [MaxOpenWork].
	Items []WorkItem `json:"items"`
	// Unreadable are the kinds that Count and Items may lack.
	Unreadable []string `json:"unreadable,omitempty"`
}

// MaxOpenWork bounds the items that a signature names, because it is one record of the log.
const MaxOpenWork = 1000

// WorkItem names an item of the list of work, and its payment if it has one.
type WorkItem struct {
	ID            string `json:"id"`
	TransactionID string `json:"transactionId,omitempty"`
	// Since is when it arose, in ms since the epoch.
	Since int64 `json:"since,omitempty"`
}

// Position is one place and currency. Closing is Opening plus the sums between them.
type Position struct {
	Place    string  `json:"place"`
	Currency string  `json:"currency"`
	Opening  string  `json:"opening"`
	In       ops.Sum `json:"in"`
	Out      ops.Sum `json:"out"`
	Refunds  ops.Sum `json:"refunds"`
	// RefundsIn, such as returned payouts, and RefundsOut, such as reversed deposits, add up to Refunds. Both are absent if there are none,
	// or if the day was last reconciled in data format 7 or before.
	RefundsIn  ops.Sum `json:"refundsIn,omitzero"`
	RefundsOut ops.Sum `json:"refundsOut,omitzero"`
	// Fees are the tenant's income in the books, and the provider's charges at a rail.
	Fees     ops.Sum `json:"fees"`
	Suspense ops.Sum `json:"suspense"`
	// Transfers are sweeps, top-ups and interest. Adjustments are write-offs, and changes of signed days.
	Transfers   ops.Sum `json:"transfers"`
	Adjustments ops.Sum `json:"adjustments"`
	Closing     string  `json:"closing"`
	// InFlight is what the payments that are not final would add.
	InFlight ops.Sum `json:"inFlight"`
	// Statement is the closing balance on the place's statement, and Difference is that less Closing.
	Statement  string `json:"statementBalance,omitempty"`
	Difference string `json:"difference,omitempty"`
}

// Close is a day with its figures: the signed ones, or else the current ones.
type Close struct {
	Figures
	Signature *ops.DaySignature `json:"signature,omitempty"`
	// Changes are what later runs have found beyond the signed entries.
	Changes []Change `json:"changes"`
	// Obstacle says why the day cannot be signed now.
	Obstacle string `json:"obstacle,omitempty"`
}

// Change is an adjustment of a signed day. BookedOn is the later signed day that has it; empty until there is one.
type Change struct {
	ops.DayEntry
	BookedOn string `json:"bookedOn,omitempty"`
}

// Calendar has a tenant's reconciled and signed days.
type Calendar struct {
	tenant string
	days   []ops.DayFigures
	signed []Close
	// booked has the signed entries, by the day that they are about.
	booked map[string][]Change
}

// NewCalendar takes both lists oldest first.
func NewCalendar(tenant string, days []ops.DayFigures, signatures []ops.DaySignature) (*Calendar, error) {
	c := &Calendar{tenant: tenant, days: days, booked: map[string][]Change{}}
	for _, s := range signatures {
		var signed Close
		if err := json.Unmarshal(s.Figures, &signed.Figures); err != nil {
			return nil, fmt.Errorf("the signed figures of %s: %w", s.Date, err)
		}
		s.Figures = nil
		signed.Signature = &s
		c.signed = append(c.signed, signed)
		for _, e := range signed.Entries {
			c.booked[e.Date] = append(c.booked[e.Date], Change{e, s.Date})
		}
	}
	return c, nil
}

// Dates lists the days that are reconciled or signed, newest first.
func (c *Calendar) Dates() (dates []string) {
	for _, d := range c.days {
		dates = append(dates, d.Date)
	}
	for _, s := range c.signed {
		dates = append(dates, s.Date)
	}
	slices.SortFunc(dates, func(a, b string) int { return cmp.Compare(b, a) })
	return slices.Compact(dates)
}

// LastSigned returns the latest signed day, or "".
func (c *Calendar) LastSigned() string {
	if len(c.signed) == 0 {
		return ""
	}
	return c.signed[len(c.signed)-1].Date
}

func (c *Calendar) day(date string) *ops.DayFigures {
	i, found := slices.BinarySearchFunc(c.days, date, func(d ops.DayFigures, date string) int { return cmp.Compare(d.Date, date) })
	if !found {
		return nil
	}
	return &c.days[i]
}

// unbooked returns what the latest run of a day has beyond the entries that were signed for it.
func (c *Calendar) unbooked(day *ops.DayFigures) []ops.DayEntry {
	entries := entriesOf(day)
	for _, b := range c.booked[day.Date] {
		b.Sum = negate(b.Sum)
		entries = append(entries, b.DayEntry)
	}
	for i := range entries { // An adjustment is one net amount, because the signed entry may lack the parts.
		entries[i].Raised = nil
	}
	return merge(entries)
}

// Close returns a day. It reports false if that is neither reconciled nor signed. openBreaks counts for a day that is not signed.
func (c *Calendar) Close(date string, openBreaks int64) (Close, bool) {
	signed, isSigned := c.Signed(date)
	day := c.day(date)
	if isSigned || day == nil {
		return signed, isSigned
	}
	at, _ := c.findSigned(date)
	result := Close{Changes: []Change{}, Figures: Figures{
		Tenant: c.tenant, Date: date, TimeZone: day.TimeZone, Run: day.Run, ReadAt: day.ReadAt, EndsAt: day.EndsAt, OpenBreaks: openBreaks,
		Entries: entriesOf(day), Unreconciled: withoutStatement(day), Warnings: append([]string{}, day.Warnings...),
		AccountCodes: day.AccountCodes,
	}}
	sheet := positions{}
	if at > 0 {
		result.Previous = c.signed[at-1].Date
		for _, p := range c.signed[at-1].Positions {
			sheet.at(p.Place, p.Currency).Opening = p.Closing
		}
		c.carry(&result, sheet)
	}
	if at < len(c.signed) {
		result.Obstacle = fmt.Sprintf("the later day %s is signed", c.signed[at].Date)
	}
	floats := c.floats(date)
	for key := range floats {
		sheet.at(key.place, key.currency)
	}
	result.Positions = sheet.complete(day, result.Entries)
	for i := range result.Positions {
		p := &result.Positions[i]
		if f := floats[positionKey{p.Place, p.Currency}]; f != nil {
			f.settle(&result.Figures, p)
		}
	}
	return result, true
}

// carry adds what lies between the previous signed day and this one: adjustments of signed days, and days that must be signed first.
func (c *Calendar) carry(result *Close, sheet positions) {
	var adjustments []ops.DayEntry
	for i := range c.days {
		if day := &c.days[i]; day.Date >= c.signed[0].Date && day.Date <= result.Previous {
			adjustments = append(adjustments, c.unbooked(day)...)
			if day.ReadAt < day.EndsAt {
				result.Warnings = append(result.Warnings, day.Date+" was last reconciled before its end, so its later payments are in no journal yet")
			}
		}
	}
	for date := nextDay(result.Previous); date < result.Date; date = nextDay(date) {
		day := c.day(date)
		if day == nil {
			result.Obstacle = cmp.Or(result.Obstacle, fmt.Sprintf("the earlier day %s is not reconciled", date))
			continue
		}
		if len(entriesOf(day)) == 0 {
			continue
		}
		result.Obstacle = cmp.Or(result.Obstacle, fmt.Sprintf("the earlier day %s is not signed", date))
		for _, p := range sheet.complete(day, append(entriesOf(day), adjustments...)) {
			sheet[positionKey{p.Place, p.Currency}] = &Position{Place: p.Place, Currency: p.Currency, Opening: p.Closing}
		}
		adjustments = nil
	}
	result.Entries = append(result.Entries, adjustments...)
}

func (c *Calendar) findSigned(date string) (at int, found bool) {
	return slices.BinarySearchFunc(c.signed, date, func(s Close, date string) int { return cmp.Compare(s.Date, date) })
}

// Signed returns a signed day with its later changes. It reports false if the day is not signed.
func (c *Calendar) Signed(date string) (Close, bool) {
	at, found := c.findSigned(date)
	if !found {
		return Close{}, false
	}
	signed, day := c.signed[at], c.day(date)
	signed.Changes = append([]Change{}, c.booked[signed.Date]...)
	signed.Changes = slices.DeleteFunc(signed.Changes, func(change Change) bool { return change.BookedOn == signed.Date })
	if day != nil {
		for _, e := range c.unbooked(day) {
			signed.Changes = append(signed.Changes, Change{DayEntry: e})
		}
	}
	return signed, true
}

// nextDay returns a date after every other if the text is none.
func nextDay(date string) string {
	day, err := time.Parse(time.DateOnly, date)
	if err != nil {
		return "~"
	}
	return day.AddDate(0, 0, 1).Format(time.DateOnly)
}
