package statement

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// Layout describes a table whose headings are not the usual ones.
type Layout struct {
	Name string
	// Columns maps the names of columns to the file's headings, or to positions from #1.
	Columns map[string]string
	// Currency is that of rows which name none.
	Currency string
	// Directions maps the file's marks, such as S and H, to in or out.
	Directions map[string]string
	DateOrder  DateOrder
	// Reference is a template such as IMPS-{ref}-* for the cells of the column reference, or else of id.
	Reference string
	// Ignore and End are beginnings of cells. They mark the rows that are no movements, and the first row below the table.
	Ignore []string
	End    string
	// Headings, if a saved layout has them, are the only header that it fits.
	Headings []string
}

// position matches a column that is declared by its number.
var position = regexp.MustCompile(`^#([1-9]\d{0,3})$`)

// positionOf returns the index of a column that is declared by its position. A heading of that very text comes first.
func (l Layout) positionOf(name string, header []string) (i int, isDeclared bool) {
	m := position.FindStringSubmatch(l.Columns[name])
	if m == nil || slices.Contains(header, m[0]) {
		return 0, false
	}
	number, _ := strconv.Atoi(m[1]) // It has matched digits.
	return number - 1, true
}

func (l Layout) hasPositions() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(l.Columns)), position.MatchString)
}

// needsSameHeader reports whether the layout says more than headings do, so that it could misread another bank's file.
func (l Layout) needsSameHeader() bool {
	return l.hasPositions() || l.Reference != "" || l.End != "" || len(l.Ignore) > 0
}

// isHeader reports whether a row names the columns. Any wide row has the declared positions, so a header must also have no number.
func (l Layout) isHeader(cells []string) bool {
	if !l.hasPositions() {
		return l.locate(cells).complete()
	}
	filled := filledCells(sheet.Row{Cells: cells})
	isMostlyFilled := 2*len(filled) > len(cells)
	return isMostlyFilled && l.hasColumns(cells) && !slices.ContainsFunc(filled, plainNumber.MatchString)
}

// with returns a saved layout with what the caller has declared beside the columns.
func (l Layout) with(own Layout) Layout {
	l.DateOrder, l.Reference, l.End = cmp.Or(own.DateOrder, l.DateOrder), cmp.Or(own.Reference, l.Reference), cmp.Or(own.End, l.End)
	if len(own.Directions) > 0 {
		l.Directions = own.Directions
	}
	if len(own.Ignore) > 0 {
		l.Ignore = own.Ignore
	}
	return l
}

// markSigns are the values of Layout.Directions.
var markSigns = map[string]int64{"in": 1, "out": -1}

// signOf returns the sign that a direction mark stands for, or 0. If a layout has marks, no other letter counts: D may be a deposit.
func (l Layout) signOf(mark string) int64 {
	for own, direction := range l.Directions {
		if strings.EqualFold(strings.TrimSpace(own), mark) {
			return markSigns[direction]
		}
	}
	if len(l.Directions) > 0 && len(fold(mark)) == 1 {
		return 0
	}
	return directionWords[fold(mark)]
}

// headings are the folded headings that are recognised without a layout, the preferred one first.
var headings = map[string][]string{
	"id": {
		"transferid", "hubtxnid", "transactionid", "paymentid", "receiptno", "receiptnumber", "endtoendid", "transactionreference", "reference",
		"customerreference", "referenceno", "referencenumber", "refno", "bankreference", "id",
	},
	"amount": {"amount", "transferamount", "transactionamount", "reconciliationamount"},
	"debit": {
		"debit", "debits", "debitamount", "withdrawn", "withdrawal", "withdrawals", "paidout", "moneyout", "sentamount", "fundsout",
	},
	"credit":      {"credit", "credits", "creditamount", "paidin", "deposit", "deposits", "moneyin", "receivedamount", "fundsin"},
	"direction":   {"drcr", "crdr", "dc", "cd", "debitcredit", "creditdebit", "creditdebitindicator", "debitcreditindicator", "direction"},
	"currency":    {"currency", "currencycode", "currencyid", "ccy", "sendercountrycurrencycode"},
	"status":      {"status", "state", "transferstate", "transactionstatus", "paymentstatus"},
	"fee":         {"fee", "fees", "charge", "charges"},
	"balance":     {"balance", "runningbalance", "ledgerbalance", "bookbalance", "accountbalance", "balanceafter", "closingbalance"},
	"date":        {"completiontime", "bookingdate", "transactiondate", "postingdate", "date", "valuedate"},
	"description": {"description", "details", "narrative", "narration", "particulars", "transactiondetails", "processdescription"},
	"type":        {"reasontype", "transactiontype", "type"},
	"linked":      {"linkedtransactionid", "originalreference", "originaltransactionid"},
	"sender":      {"senderdfspid", "senderfspname", "senderfspid", "payerfspid"},
	"receiver":    {"receiverdfspid", "receiverfspname", "receiverfspid", "payeefspid"},
	"reference":   {}, // Only a layout has it.
	"window":      {"settlementwindowid", "settlementwindow", "windowid"},
}

// amountColumns hold money.
var amountColumns = []string{"amount", "debit", "credit", "fee"}

// Validate returns an error if no table can have the layout.
func (l Layout) Validate() error {
	for _, name := range slices.Sorted(maps.Keys(l.Columns)) {
		if headings[name] == nil {
			return fmt.Errorf("a statement has no column %q: use %s", name, strings.Join(slices.Sorted(maps.Keys(headings)), ", "))
		}
		if fold(l.Columns[name]) == "" {
			return fmt.Errorf("the heading of the column %s is empty", name)
		}
	}
	for _, mark := range slices.Sorted(maps.Keys(l.Directions)) {
		sign := markSigns[l.Directions[mark]]
		if sign == 0 || strings.TrimSpace(mark) == "" {
			return fmt.Errorf("the direction mark %.40q must have a text, and mean in or out", mark)
		}
		for other, direction := range l.Directions {
			if strings.EqualFold(strings.TrimSpace(other), strings.TrimSpace(mark)) && markSigns[direction] != sign {
				return fmt.Errorf("the direction mark %.40q means both in and out", mark)
			}
		}
	}
	if _, err := compileTemplate(l.Reference); err != nil {
		return err
	}
	if err := l.validateMarks(); err != nil {
		return err
	}
	if l.DateOrder != "" && orderedLayouts[l.DateOrder] == nil {
		return fmt.Errorf("the order of dates is dmy or mdy, not %.40q", l.DateOrder)
	}
	if l.Currency == "" {
		return nil
	}
	_, err := money.ParseCurrency(strings.ToUpper(l.Currency))
	return err
}

// columns are the positions of a table's columns.
type columns struct {
	at map[string]int
	// currency is the one that a heading such as "Amount (USD)" names.
	currency string
}

func (c columns) has(name string) bool {
	_, ok := c.at[name]
	return ok
}

// complete reports whether there are enough columns for a statement.
func (c columns) complete() bool {
	named := c.has("id") || c.has("reference") || c.has("description") && c.has("date")
	return named && (c.has("amount") || c.has("debit") || c.has("credit"))
}

var headingCurrency = regexp.MustCompile(`^(.+?)[ (\[]+([A-Z]{3})[)\]]?$`)

// locate finds the columns among the cells of a row. A heading of the layout replaces the usual ones.
func (l Layout) locate(cells []string) columns {
	c := columns{at: map[string]int{}}
	folded, bare := make([]string, len(cells)), make([]string, len(cells))
	for i, cell := range cells {
		folded[i] = fold(cell)
		if m := headingCurrency.FindStringSubmatch(cell); m != nil && isCurrency(m[2]) {
			bare[i], c.currency = fold(m[1]), m[2]
		}
	}
	for name, usual := range headings {
		if i, isDeclared := l.positionOf(name, cells); isDeclared {
			if i < len(cells) {
				c.at[name] = i
			}
			continue
		}
		if own := l.Columns[name]; own != "" {
			usual = []string{fold(own)}
		}
		for _, heading := range usual {
			if i := max(slices.Index(folded, heading), slices.Index(bare, heading)); i >= 0 {
				c.at[name] = i
				break
			}
		}
	}
	// Debit and credit columns say more than an amount beside them.
	twoColumns := c.has("debit") && c.has("credit") && l.Columns["amount"] == "" || l.Columns["debit"]+l.Columns["credit"] != ""
	if c.has("amount") && !twoColumns {
		delete(c.at, "debit")
		delete(c.at, "credit")
	} else {
		delete(c.at, "amount")
	}
	return c
}

// fits reports whether a saved layout is that of a header.
func (l Layout) fits(cells []string) bool {
	if len(l.Headings) > 0 && !slices.Equal(foldHeadings(l.Headings), foldHeadings(cells)) {
		return false
	}
	return l.hasColumns(cells)
}

// foldHeadings leaves out the empty cells that a spreadsheet may add at the end.
func foldHeadings(cells []string) (folded []string) {
	for _, cell := range cells {
		folded = append(folded, fold(cell))
	}
	for len(folded) > 0 && folded[len(folded)-1] == "" {
		folded = folded[:len(folded)-1]
	}
	return folded
}

// hasColumns reports whether a header has every column of the layout.
func (l Layout) hasColumns(cells []string) bool {
	c := l.locate(cells)
	return c.complete() && !slices.ContainsFunc(slices.Collect(maps.Keys(l.Columns)), func(name string) bool { return !c.has(name) })
}

func isCurrency(text string) bool {
	_, known := money.Currency(text).Scale()
	return known
}

// formatOf recognises a provider's table by its headings.
func formatOf(cells []string) Format {
	has := func(heading string) bool {
		return slices.ContainsFunc(cells, func(cell string) bool { return fold(cell) == heading })
	}
	hasSchemeColumn := has("sentamount") || has("fundsin") || has("payerfspid")
	switch {
	case has("receiptno") && has("paidin") && has("withdrawn"):
		return MPESA
	case has("hubtxnid"), has("transferid") && hasSchemeColumn:
		return Mojaloop
	}
	return Table
}

// statusWords are the folded words of a status column.
var statusWords = map[Status][]string{
	Settled: {
		"committed", "completed", "complete", "success", "successful", "succeeded", "settled", "paid", "posted", "booked", "cleared", "done",
		"ok", "acsc", "accc",
	},
	Failed: {
		"aborted", "abortedrejected", "abortederror", "failed", "failure", "rejected", "declined", "cancelled", "canceled", "expired",
		"expiredprepared", "expiredreserved", "reservedtimeout", "receivedreject", "receivederror", "invalid", "error", "rjct",
	},
	Pending: {
		"pending", "reserved", "reservedforwarded", "received", "receivedprepare", "receivedfulfil", "receivedfulfildependent", "processing",
		"inprogress", "pdng", "acsp",
	},
	Reversed: {"reversed", "reversal", "returned"},
}

// directionWords are the folded words of a direction column, with their sign.
var directionWords = map[string]int64{
	"dr": -1, "d": -1, "db": -1, "debit": -1, "dbit": -1, "out": -1, "outgoing": -1, "outbound": -1,
	"cr": 1, "c": 1, "credit": 1, "crdt": 1, "in": 1, "incoming": 1, "inbound": 1,
}

// A payer may write anything into a description, "school fees" for example. So only whole phrases of banks and providers count.
var (
	bankCharge = regexp.MustCompile(`^((monthly|quarterly|annual) )?` +
		`((bank|ledger|account|maintenance|account maintenance|service|transaction|transfer|statement) )?` +
		`(fees?|charges?|commission)$|^excise duty$`)
	bankInterest = regexp.MustCompile(`^((credit|debit) )?interest( (paid|earned|charged))?$`)
	bankSweep    = regexp.MustCompile(`^(sweep|own account transfer|(settlement )?funds (in|out))$`)
	mpesaCharge  = regexp.MustCompile(`^[a-z0-9 ]{0,40} charge$`)
	mpesaSweep   = regexp.MustCompile(`^organi[sz]ation (settle|withdrawal|deposit|transfer from)|^(utility|mmf|working) account to `)
	reversalWord = regexp.MustCompile(`^reversal\b|\breversal$`)
)

// kindOf classifies a row by its type or its description.
func kindOf(format Format, text string, amount money.Amount) Kind {
	text = strings.ToLower(strings.Join(strings.Fields(text), " "))
	mayBeDebit := amount.Minor < 0
	switch {
	case text == "":
		return Payment
	case reversalWord.MatchString(text):
		return Reversal
	case mayBeDebit && (bankCharge.MatchString(text) || format == MPESA && mpesaCharge.MatchString(text)):
		return Charge
	case bankInterest.MatchString(text):
		return Interest
	case bankSweep.MatchString(text), format == MPESA && mpesaSweep.MatchString(text):
		return Sweep
	}
	return Payment
}

// suggest records what a description says. Only a reversal counts, because that explains no row by itself.
func (r *Row) suggest(kind Kind) {
	if kind == Reversal && r.Kind == Payment {
		r.Kind, r.Described = kind, true
		return
	}
	r.Hint = kind
}
