package dayclose

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

// JournalLine is one line of the journal for the general ledger. In each currency, a day's debits equal its credits.
type JournalLine struct {
	Account  string `json:"ledgerAccount"` // a field called account would be masked as personal data
	Currency string `json:"currency"`
	// One of Debit and Credit is set.
	Debit  string `json:"debit,omitempty"`
	Credit string `json:"credit,omitempty"`
	Memo   string `json:"memo"`
	// Category, Adjusts and Grant are what Memo says. Adjusts is an earlier date.
	Category ops.Category `json:"category"`
	Adjusts  string       `json:"adjusts,omitempty"`
	Grant    string       `json:"grant,omitempty"`
}

// The journal has the two directions of a rail's refunds apart.
const (
	refundsIn  ops.Category = "refundsIn"
	refundsOut ops.Category = "refundsOut"
)

var (
	// bookAccounts are the accounts within the books. Any other category is the customers'.
	bookAccounts = map[ops.Category]string{ops.CategoryFees: "fee-income", ops.CategorySuspense: "suspense"}
	// contraAccounts take the other side of a provider's own movements.
	contraAccounts = map[ops.Category]string{
		ops.CategoryCharges: "provider-charges", ops.CategoryTransfers: "provider-transfers", ops.CategoryWriteOffs: "write-offs",
	}

	memos = map[ops.Category]string{
		ops.CategoryIn: "Payments in", ops.CategoryOut: "Payments out", ops.CategoryRefunds: "Refunds", ops.CategoryFees: "Fees",
		ops.CategorySuspense: "Suspense", ops.CategoryCharges: "Provider's charges", ops.CategoryTransfers: "Sweeps and interest",
		ops.CategoryWriteOffs: "Write-offs", refundsIn: "Returned payouts and refunds in", refundsOut: "Reversed deposits and refunds out",
	}
)

// Journal returns the lines that post the figures. The books are a liability, and what rails and other tenants owe is an asset.
func (f *Figures) Journal() []JournalLine {
	lines := []JournalLine{}
	for _, e := range f.Entries {
		if e.Raised == nil {
			lines = append(lines, f.linesOf(e, e.Amount, e.Category)...)
			continue
		}
		lines = append(lines, f.linesOf(e, e.Raised.Amount, refundsIn)...)
		lines = append(lines, f.linesOf(e, lowered(e).Amount, refundsOut)...)
	}
	slices.SortStableFunc(lines, func(a, b JournalLine) int { return strings.Compare(a.Currency, b.Currency) })
	return lines
}

// linesOf posts an entry's amount, or a part of it.
func (f *Figures) linesOf(e ops.DayEntry, amount string, category ops.Category) (lines []JournalLine) {
	if isZero(amount) {
		return nil
	}
	memo, adjusts := memos[category], ""
	if e.Date != f.Date {
		memo, adjusts = "Adjustment of "+e.Date+": "+strings.ToLower(memo), e.Date
	}
	if e.Grant != "" {
		memo += ", grant " + e.Grant
	}
	debit := func(account, amount string) {
		l := JournalLine{Account: account, Currency: e.Currency, Memo: memo, Category: category, Adjusts: adjusts, Grant: e.Grant}
		l.Debit, l.Credit = sides(amount)
		lines = append(lines, l)
	}
	if e.Place == ops.PlaceBooks {
		debit(f.accountCode(cmp.Or(bookAccounts[e.Category], "customers"), e.Place), minus(amount))
	} else {
		debit(f.accountCode(e.Place, e.Place), amount)
	}
	if contra, own := contraAccounts[e.Category]; own {
		debit(cmp.Or(e.Account, f.accountCode(contra, e.Place)), minus(amount))
	}
	return lines
}

// accountCode returns the tenant's name for an account, in a movement at a place.
func (f *Figures) accountCode(account, place string) string {
	ofRail := account + ":" + strings.TrimPrefix(place, ops.PlaceRailPrefix)
	return cmp.Or(f.AccountCodes[ofRail], f.AccountCodes[account], account)
}

// sides returns a negative amount as a credit, and any other as a debit.
func sides(amount string) (debit, credit string) {
	if credit, negative := strings.CutPrefix(amount, "-"); negative {
		return "", credit
	}
	return amount, ""
}

// Table is one part of an export. Its first row has the headings.
type Table struct {
	Name string
	Rows [][]string
	// Numbers are the headings of the columns that hold amounts or counts.
	Numbers []string
}

func (c *Close) state() string {
	if c.Signature == nil {
		return "draft"
	}
	return "signed"
}

// PositionTable has one row for each position.
func (c *Close) PositionTable() Table {
	t := Table{Name: "Positions", Numbers: []string{
		"opening", "in", "inCount", "out", "outCount", "refunds", "refundsCount", "fees", "feesCount", "suspense", "suspenseCount",
		"transfers", "transfersCount", "adjustments", "adjustmentsCount", "closing", "inFlight", "inFlightCount",
		"statementBalance", "difference", "refundsIn", "refundsOut",
	}}
	t.Rows = [][]string{append([]string{"tenantId", "date", "state", "place", "currency"}, t.Numbers...)}
	for _, p := range c.Positions {
		row := []string{c.Tenant, c.Date, c.state(), p.Place, p.Currency, p.Opening}
		for _, sum := range p.movements() {
			row = append(row, sum.Amount, strconv.FormatInt(sum.Count, 10))
		}
		row = append(row, p.Closing, p.InFlight.Amount, strconv.FormatInt(p.InFlight.Count, 10), p.Statement, p.Difference)
		t.Rows = append(t.Rows, append(row, p.RefundsIn.Amount, p.RefundsOut.Amount))
	}
	return t
}

// JournalTable has one row for each line of the journal.
func (c *Close) JournalTable() Table {
	t := Table{Name: "Journal", Numbers: []string{"debit", "credit"}}
	t.Rows = [][]string{{"tenantId", "date", "state", "account", "currency", "debit", "credit", "memo"}}
	for _, l := range c.Journal() {
		t.Rows = append(t.Rows, []string{c.Tenant, c.Date, c.state(), l.Account, l.Currency, l.Debit, l.Credit, l.Memo})
	}
	return t
}

func (c *Close) changeTable() Table {
	t := Table{Name: "Later changes", Numbers: []string{"amount", "count"}}
	t.Rows = [][]string{{"place", "currency", "category", "amount", "count", "bookedOn", "date"}}
	for _, e := range c.Changes {
		t.Rows = append(t.Rows, []string{e.Place, e.Currency, string(e.Category), e.Amount, strconv.FormatInt(e.Count, 10), e.BookedOn, e.Date})
	}
	return t
}

func (c *Close) openItemTable() Table {
	t := Table{Name: "Open items", Numbers: []string{"amount"}}
	t.Rows = [][]string{{"place", "currency", "date", "reference", "amount", "breakId"}}
	for _, item := range c.OpenItems {
		t.Rows = append(t.Rows, []string{item.Place, item.Currency, item.Date, cmp.Or(item.Reference, "not itemised"), item.Amount, item.Break})
	}
	return t
}

func (c *Close) summaryTable() Table {
	at := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
	t := Table{Name: "Summary", Rows: [][]string{
		{"Day close", c.state()},
		{"Tenant", c.Tenant},
		{"Day", c.Date},
		{"Time zone", c.TimeZone},
		{"Figures as of", at(c.ReadAt)},
		{"Open breaks", strconv.FormatInt(c.OpenBreaks, 10)},
		{"Rails without a statement", strings.Join(c.Unreconciled, ", ")},
	}}
	if s := c.Signature; s != nil {
		t.Rows = append(t.Rows, []string{"Prepared by", s.PreparedBy, at(s.PreparedAt)}, []string{"Signed by", s.SignedBy, at(s.SignedAt)},
			[]string{"Action", s.ActionID})
	}
	for _, warning := range c.Warnings {
		t.Rows = append(t.Rows, []string{"Warning", warning})
	}
	return t
}

// Join returns one part of some days under a single row of headings.
func Join(days []Close, part func(*Close) Table) Table {
	table := part(&Close{})
	for i := range days {
		table.Rows = append(table.Rows, part(&days[i]).Rows[1:]...)
	}
	return table
}

// WriteWorkbook writes the day as xlsx.
func (c *Close) WriteWorkbook(w io.Writer) error { return WriteWorkbook(w, []Close{*c}) }

// WriteWorkbook writes the summaries, the positions, the journal and the later changes of at least one day as xlsx. The open items are
// those of the last day, which include what earlier ones have left open. Each report is a further worksheet.
func WriteWorkbook(w io.Writer, days []Close, reports ...Table) error {
	summary := days[0].summaryTable()
	for _, day := range days[1:] {
		summary.Rows = slices.Concat(summary.Rows, [][]string{{}}, day.summaryTable().Rows)
	}
	tables := []Table{
		summary, Join(days, (*Close).PositionTable), Join(days, (*Close).JournalTable), Join(days, (*Close).changeTable),
		days[len(days)-1].openItemTable(),
	}
	book := excelize.NewFile()
	defer book.Close()
	for _, t := range slices.Concat(tables, reports) {
		if err := t.addTo(book); err != nil {
			return fmt.Errorf("worksheet %s: %w", t.Name, err)
		}
	}
	if err := book.DeleteSheet("Sheet1"); err != nil {
		return err
	}
	return book.Write(w)
}

func (t Table) addTo(book *excelize.File) error {
	if _, err := book.NewSheet(t.Name); err != nil {
		return err
	}
	if err := book.SetColWidth(t.Name, "A", "Z", 20); err != nil {
		return err
	}
	currencyAt := slices.Index(t.Rows[0], "currency")
	for y, row := range t.Rows {
		for x, text := range row {
			style, set := &excelize.Style{Font: &excelize.Font{Bold: y == 0}}, book.SetCellStr
			if y > 0 && text != "" && len(t.Numbers) > 0 && slices.Contains(t.Numbers, t.Rows[0][x]) {
				format := "#,##0"
				if scale, _ := money.Currency(row[currencyAt]).Scale(); strings.Contains(text, ".") {
					format += "." + strings.Repeat("0", scale)
				}
				style.CustomNumFmt, set = &format, book.SetCellDefault // stores the decimal text as a number
			}
			if err := setCell(book, t.Name, x, y, text, style, set); err != nil {
				return err
			}
		}
	}
	return nil
}

type setter = func(sheet, cell, value string) error

func setCell(book *excelize.File, sheet string, x, y int, text string, style *excelize.Style, set setter) error {
	cell, err := excelize.CoordinatesToCellName(x+1, y+1)
	if err != nil {
		return err
	}
	id, err := book.NewStyle(style)
	if err != nil {
		return err
	}
	if err := set(sheet, cell, text); err != nil {
		return err
	}
	return book.SetCellStyle(sheet, cell, cell, id)
}
