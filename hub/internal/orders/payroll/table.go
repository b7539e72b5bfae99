package payroll

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/directory"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// csvNames are the columns that are read, with the names of Payment Hub EE.
var csvNames = rowFields{
	ID: "id", RequestID: "request_id", Mode: "payment_mode", PayerType: "payer_identifier_type", Payer: "payer_identifier",
	PayeeType: "payee_identifier_type", Payee: "payee_identifier", PayeeFSP: "payee_dfsp_id", Amount: "amount",
	Currency: "currency", Note: "note", BankCode: "bank_code", PayerName: "payer_name", PayeeName: "payee_name",
	Address: contract.Address{
		Street: "payee_street", Building: "payee_building", PostCode: "payee_post_code", Town: "payee_town", Region: "payee_region",
		Country: "payee_country",
	},
}

var (
	csvNeeded = []string{
		csvNames.RequestID, csvNames.PayerType, csvNames.Payer, csvNames.PayeeType, csvNames.Payee, csvNames.Amount, csvNames.Currency,
	}
	// csvIgnored are columns of Payment Hub EE that change nothing here.
	csvIgnored = []string{"account_number", "program_shortcode", "cycle", "batch_id"}
	csvKnown   = append(csvAll(), csvIgnored...)
)

func csvAll() (names []string) {
	for _, field := range rowFieldList {
		names = append(names, *field(&csvNames))
	}
	return names
}

// foldName reduces a name to its letters and digits in lower case: "Request ID" and request_id are the same column.
func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// columnName returns the column that a header cell names, or "".
func columnName(cell string) string {
	folded := foldName(cell)
	for _, name := range csvKnown {
		if folded == strings.ReplaceAll(name, "_", "") {
			return name
		}
	}
	return ""
}

// table turns the rows of a CSV file or a workbook into payments. It implements sheet.Visitor.
type table struct {
	rows    *rowList
	format  sheet.Format
	header  sheet.Row
	columns []string // the name of each column; "" if it has none
	// names has the standard name of each field, and shown what errors call it.
	names, shown rowFields
	// unread are the indexes of the columns that have a heading and no entry in columns. Of them, payerName and payeeName are
	// read apart, and each is -1 if it is absent.
	unread               []int
	payerName, payeeName int
	// furtherNames are the columns that continue the payee's name, such as a surname.
	furtherNames []int
	// signatures counts the lines such as "Prepared by".
	signatures int
	// subtotalled are the sums at the last total row.
	subtotalled map[string]money.Amount

	// own is nil for the standard columns. Otherwise labels has the heading of each column, and shared the values that all rows have.
	own            *ownSheet
	labels, shared map[string]string
	sharesPayer    bool
	// payments counts the rows so far, to number those without an id.
	payments int
}

// readTable reads a CSV file or a workbook.
func readTable(content []byte, own *ownSheet, rows *rowList) {
	switch err := sheet.Read(content, &table{rows: rows, names: csvNames, own: own}); {
	case err == sheet.ErrNoHeader:
		rows.add(intake.Missing, err.Where, "%s: it needs %s, in a workbook or separated by commas, semicolons or tabs",
			err.What, strings.Join(csvNeeded, ", "))
	case err != nil:
		rows.add(intake.Unreadable, err.Where, "%s", err.What)
	}
}

// IsHeader reports whether most cells name columns. A title such as "Currency,USD" does not count.
func (t *table) IsHeader(cells []string) bool {
	if t.own != nil {
		return slices.Equal(cells, t.own.headings)
	}
	known := 0
	for _, cell := range cells {
		if columnName(cell) != "" {
			known++
		}
	}
	return known >= 4 || known >= 2 && known == filled(cells)
}

func filled(cells []string) (n int) {
	for _, cell := range cells {
		if cell != "" {
			n++
		}
	}
	return n
}

// Header checks the names of the columns.
func (t *table) Header(format sheet.Format, header sheet.Row, above []sheet.Row) bool {
	t.format, t.header = format, header
	if t.own != nil {
		header = t.applyLayout(header)
	}
	t.payerName, t.payeeName = nameColumn(header, csvNames.PayerName), nameColumn(header, csvNames.PayeeName)
	for i, cell := range header.Cells {
		name, where := columnName(cell), fmt.Sprintf("line %d, column %d", header.Line, i+1)
		switch {
		case name != "" && slices.Contains(t.columns, name):
			t.rows.add(intake.Malformed, where, "has the name of a column before it")
		case t.readsNames(i):
			t.unread = append(t.unread, i)
		case name == "" && namesHeading.MatchString(foldName(cell)):
			t.unread = append(t.unread, i)
			t.rows.warn(fmt.Sprintf("column %d has names, which are not read or compared with those of the accounts", i+1))
		case name == "" && cell != "":
			t.rows.add(intake.Malformed, where, "has a name that is not a column of a batch: there are %s, and names such as payee_name",
				strings.Join(csvKnown, ", "))
		}
		t.columns = append(t.columns, name)
	}
	if slices.Contains(t.columns, csvNames.ID) && !slices.Contains(t.columns, csvNames.RequestID) {
		t.names.RequestID = csvNames.ID
	}
	t.checkNeeded()
	t.rows.columnsKnown = t.rows.errorCount == 0
	for _, row := range above {
		if looksLikePayment(row) || t.hasPayment(row) && filled(row.Cells) > 2 { // a title may be a label and a number
			const problem = "looks like a payment, but is above the names of the columns in line %d"
			t.rows.add(intake.Malformed, fmt.Sprintf("line %d", row.Line), problem, header.Line)
		}
	}
	t.shown = t.names
	for _, field := range rowFieldList {
		*field(&t.shown) = t.label(*field(&t.names))
	}
	return t.rows.errorCount == 0
}

// checkNeeded adds an error for each value of a payment that the file lacks.
func (t *table) checkNeeded() {
	for _, name := range csvNeeded {
		switch {
		case slices.Contains(t.columns, name), t.shared[name] != "":
		case (name == csvNames.PayerType || name == csvNames.Payer) && t.rows.resolution.payer().ID != "":
		case (name == csvNames.PayerType || name == csvNames.Payer) && t.rows.resolution.lacksPayer():
			t.rows.add(intake.Missing, name, directory.NoPayer, t.rows.resolution.program)
		case name == csvNames.RequestID && (t.own != nil || t.names.RequestID != name):
		case t.own != nil:
			t.rows.add(intake.Missing, name, "is missing: the layout has neither a column nor a shared value for it")
		default:
			t.rows.add(intake.Missing, fmt.Sprintf("line %d, %s", t.header.Line, name), "is missing: this line names the columns")
		}
	}
}

// Row checks one row: a payment, a total, a signature, or the header again.
func (t *table) Row(row sheet.Row) bool {
	where := fmt.Sprintf(lineFormat, row.Line)
	if t.isExtra(where, row) {
		return !t.rows.full()
	}
	if !t.certain(where, row) || filled(row.Cells) == 0 || !t.fitsHeader(where, row) {
		return !t.rows.full()
	}
	f := rowFields{PayerName: t.name(row, t.payerName), PayeeName: t.name(row, t.payeeName)}
	for _, column := range t.furtherNames {
		f.PayeeName = strings.TrimSpace(f.PayeeName + " " + t.name(row, column))
	}
	var v violations
	for _, field := range rowFieldList {
		name := *field(&csvNames)
		i := slices.Index(t.columns, name)
		if i < 0 || i >= len(row.Cells) {
			*field(&f) = t.shared[name]
			continue
		}
		value, err := t.cell(row, i)
		if err != nil {
			v.add(intake.Malformed, t.label(name), "%s", err)
		}
		*field(&f) = strings.Clone(value) // the cells of a row share one string, which would be kept whole
	}
	for _, name := range csvIgnored {
		if t.text(row, name) != "" {
			t.rows.warn("the column " + name + " has no effect")
		}
	}
	if !t.rows.leavesOut(f) {
		if t.payments++; !slices.Contains(t.columns, t.names.RequestID) {
			f.RequestID = batch.DefaultRequestID(t.payments)
		}
	}
	if len(v) > 0 {
		t.rows.addAll(where, v)
	} else {
		t.rows.row(where, &t.shown, f)
	}
	return !t.rows.full()
}

// certain reports whether each cell that is read has a certain value, and adds an error for each that has none.
func (t *table) certain(where string, row sheet.Row) bool {
	var v violations
	for i, name := range t.columns {
		if name == "" || slices.Contains(csvIgnored, name) {
			continue
		}
		if err := row.Check(i, name == csvNames.Amount); err != nil {
			v.add(intake.Malformed, t.label(name), "%s", err)
		}
	}
	t.rows.addAll(where, v)
	return len(v) == 0
}

// cell returns the value of cell i as its column needs it.
func (t *table) cell(row sheet.Row, i int) (string, error) {
	name, text := t.columns[i], row.Cells[i]
	if t.format.GuessedEncoding && strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII && !unicode.IsSpace(r) }) {
		if name == csvNames.Payer || name == csvNames.Payee {
			return "", fmt.Errorf("has characters outside ASCII, and the file is not UTF-8: save it as CSV UTF-8")
		}
		t.rows.warn("the file is not UTF-8 and was read as Windows-1252")
	}
	switch name {
	case csvNames.Amount:
		return t.amount(row, t.text(row, csvNames.Currency))
	case csvNames.Payer, csvNames.Payee, csvNames.PayeeFSP, csvNames.BankCode, t.names.RequestID, csvNames.Address.PostCode:
		return row.Identifier(i)
	}
	if row.Shown != nil && row.Shown[i] != "" {
		return row.Shown[i], nil
	}
	return text, nil
}

// hidesDecimals reports whether a cell of a workbook shows less than the value that it holds.
func hidesDecimals(row sheet.Row, column int, decimal, fraction string) bool {
	return row.Shown != nil && !strings.Contains(row.Shown[column], "."+fraction) && decimal != row.Shown[column]
}

func (t *table) amount(row sheet.Row, currency string) (string, error) {
	scale, known := money.Currency(strings.ToUpper(currency)).Scale() // an unknown currency is reported with the row
	i := slices.Index(t.columns, csvNames.Amount)
	bare, err := sheet.WithoutCurrency(row.Cells[i], money.Currency(strings.ToUpper(currency)))
	if err != nil && known {
		return "", err
	}
	if bare != row.Cells[i] { // The cell is a text, also in a workbook.
		row, i = sheet.Row{Cells: []string{bare}}, 0
	}
	decimal, err := row.Decimal(i, t.format, scale)
	_, fraction, _ := strings.Cut(decimal, ".")
	tooPrecise := known && len(fraction) > scale
	if tooPrecise && hidesDecimals(row, i, decimal, fraction) {
		return "", fmt.Errorf("shows %.40s but holds %.40s, which has more decimal places than the currency: round it, for example with ROUND",
			row.Shown[i], decimal)
	}
	return decimal, err
}

// text returns the cell of a column, or else the value that all rows share; "" if there is neither.
func (t *table) text(row sheet.Row, column string) string {
	if i := slices.Index(t.columns, column); i >= 0 && i < len(row.Cells) {
		return row.Cells[i]
	}
	return t.shared[column]
}

// fitsHeader reports whether every value of a row is in a named column, and reports a validation error if not.
func (t *table) fitsHeader(where string, row sheet.Row) bool {
	if filled(row.Cells) == 1 {
		t.rows.add(intake.Malformed, where, "has a single value, so it is neither a payment nor a total: complete it or delete it")
		return false
	}
	named := len(t.columns)
	for t.columns[named-1] == "" && !slices.Contains(t.unread, named-1) {
		named--
	}
	if t.format.Separator != 0 && len(row.Cells) != len(t.columns) {
		// An unquoted 10,50 is two cells, and the row is too long by an empty cell if its last one was empty.
		after := slices.Index(t.columns, csvNames.Amount) + 1
		digitsFollow := after < len(row.Cells) && row.Cells[after] != "" && strings.Trim(row.Cells[after], "0123456789.") == ""
		split := t.format.Separator == ',' && digitsFollow
		if split || len(row.Cells) < named || filled(row.Cells[named:]) > 0 {
			hint := ""
			if split {
				hint = ": an amount with a comma must be in quotes"
			}
			t.rows.add(intake.Malformed, where, "has %d columns, and the first line names %d%s", len(row.Cells), len(t.columns), hint)
			return false
		}
	}
	if t.splitThousands(row) {
		t.rows.add(intake.Malformed, where, "has an amount that seems to go on in the next column: an amount with a comma must be in quotes")
		return false
	}
	for i, cell := range row.Cells {
		if cell != "" && (i >= named || t.columns[i] == "" && !slices.Contains(t.unread, i)) {
			t.rows.add(intake.Malformed, fmt.Sprintf("%s, column %d", where, i+1), "has a value, but its column has no name")
			return false
		}
	}
	return true
}

// thousands matches an amount such as 1,000.50 or 12,000. Three other digits, as in 12,345, may well be a note.
var thousands = regexp.MustCompile(`^\d{1,3},(\d{3}\.\d+|0\d\d)$`)

// splitThousands reports whether an unquoted amount has spilled into the next column. The row has the right length if it omits its note.
func (t *table) splitThousands(row sheet.Row) bool {
	i := slices.Index(t.columns, csvNames.Amount)
	if t.format.Separator != ',' || i+1 >= len(row.Cells) {
		return false
	}
	joined, _ := sheet.WithoutCurrency(row.Cells[i]+","+row.Cells[i+1], "") // Any currency will do.
	return thousands.MatchString(joined)
}
