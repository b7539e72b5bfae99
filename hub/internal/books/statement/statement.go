package statement

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/rowmatch"
	"github.com/payhub/payhub/internal/platform/filelimit"
)

// Row is one movement on a statement.
type Row struct {
	Line int `json:"line"`
	// File is the name of its file within an archive. Such files may overlap, unless they are pages of a statement.
	File   string `json:"file,omitempty"`
	OfPage bool   `json:"ofPage,omitempty"`
	// References are the names that may identify its payment, best first. Those of a reversal begin with that of the original.
	References []string `json:"references,omitempty"`
	// Receipt is the reference that the file declares as the row's own. EntryID is set if the provider gives each entry an id.
	Receipt string `json:"receipt,omitempty"`
	EntryID string `json:"entryId,omitempty"`
	Batch
	// Account is the one at the provider, if the file names it.
	Account string `json:"account,omitempty"`
	// Amount is positive for money that the holder of the statement received. Unless Directed is set, the file does not say so, and
	// may list payments of both directions as positive.
	Amount   money.Amount `json:"amount"`
	Directed bool         `json:"directed,omitempty"`
	// Fee is in minor units, and not negative. Amount may or may not include it.
	Fee    int64  `json:"fee,omitempty"`
	Status Status `json:"status,omitempty"`
	Kind   Kind   `json:"kind,omitempty"`
	// Hint is the kind that the description suggests. Anyone can write a description, so it explains nothing.
	Hint Kind `json:"hint,omitempty"`
	ReversalMarks
	// Date is as the file writes it.
	Date string `json:"date,omitempty"`

	Parties
	// Text is the description. It may hold personal data.
	Text string `json:"text,omitempty"`
	// Without the tag, the fast JSON decoder rejects this struct, which has no exported field.
	origin `json:"-"`
}

// ReversalMarks are what a row says about undoing an earlier one.
type ReversalMarks struct {
	// Described reports that only its description makes it a reversal.
	Described bool `json:"described,omitempty"`
	// TakenBack reports that it is written into the debit or credit column with the opposite sign.
	TakenBack bool `json:"takenBack,omitempty"`
	// Linked is the reference of an earlier payment, from a table's column for that.
	Linked string `json:"linked,omitempty"`
}

// Batch is what a row says about an entry for several payments.
type Batch struct {
	// PartOf is the id of the batch entry that it is a transaction of. Another file may list that entry as one sum.
	PartOf string `json:"partOf,omitempty"`
	// Count is the number of payments that the file states for a sum.
	Count int `json:"count,omitempty"`
}

// origin is known only while a row's file is read.
type origin struct {
	// day is the date in a table, as its layout reads it.
	day string
	// isReread reports that it has a date or a text that a plainer layout does not read.
	isReread bool
	// quoted are the references that only its description has.
	quoted []string
}

// Parties are those of a row, as far as its file names them.
type Parties struct {
	// Sender and Receiver are institutions, in a scheme's report.
	Sender   string `json:"-"`
	Receiver string `json:"-"`
	// Payee is the account that a debit has paid.
	Payee string `json:"payee,omitempty"`
}

// Status is what a statement says became of a movement.
type Status string

// The statuses.
const (
	Settled  Status = ""
	Failed   Status = "failed"
	Pending  Status = "pending"
	Reversed Status = "reversed"
)

// Kind is what a statement says a movement is.
type Kind string

// The kinds.
const (
	Payment  Kind = ""
	Reversal Kind = "reversal"
	Charge   Kind = "charge"
	Interest Kind = "interest"
	Sweep    Kind = "sweep" // between the holder's own accounts
)

// Format names a kind of file.
type Format string

// The formats. Table is any CSV file or workbook that is not a provider's.
const (
	Table    Format = "table"
	MPESA    Format = "mpesa"
	Mojaloop Format = "mojaloop"
	Camt     Format = "camt"
	MT940    Format = "mt940"
	Rail     Format = "rail" // read from the rail, and not from a file
)

// Summary is what a statement says beside its rows.
type Summary struct {
	Format Format
	// Layout is the name of the saved layout that was used.
	Layout string
	// Window is the settlement window that all rows belong to, if the file names one.
	Window string
	// Skipped counts totals, balances, headings, notes, and the rows of other settlement windows.
	Skipped int64
	// Ignored are the first of those that the layout has marked, and IgnoredCount counts all of them.
	Ignored      []IgnoredRow
	IgnoredCount int64
	// Headings are those of a table whose layout fits no other header.
	Headings []string
	Balances []Balance
	// Unmoved are the accounts whose running balances end where they begin, so that they give no [Balance] by themselves.
	Unmoved []Unmoved
	// FeesIncluded reports that the amounts are known to be all that the rows have moved, whatever their fees.
	// FeesExtra reports that each row has moved its fee on top of its amount.
	FeesIncluded, FeesExtra bool
	// Signed reports that the sign of each amount is its direction, even in a row that is not Directed.
	Signed bool
	// OldestFirst reports that running balances show the oldest row to come first.
	OldestFirst bool
	// Discrepancies are the totals and balances that do not agree with the rows.
	Discrepancies []Discrepancy
	Warnings      []string

	Period Period
	// pages are those of a bank's file. [Read] joins them, and checks their balances.
	pages []*account
}

// Balance is the balance of one account and currency before and after the rows.
type Balance struct {
	Account          string
	Opening, Closing money.Amount
}

// Unmoved is an account whose rows add up to nothing. They may be in any order, so it opens and closes at one of several balances.
type Unmoved struct {
	Account string
	// Candidates begin with the last row's balance, which is right if the oldest row comes first.
	Candidates []money.Amount
}

// Discrepancy is a figure of a statement that its rows contradict.
type Discrepancy struct {
	Line             int
	What             string // such as "closing balance"
	Stated, Computed money.Amount
}

// maxDiscrepancies bounds them and the warnings: after a few, the file is not to be trusted anyway.
const maxDiscrepancies = 20

// check records a discrepancy unless a stated figure is the computed one.
func (s *Summary) check(line int, what string, stated, computed money.Amount) {
	if stated != computed && len(s.Discrepancies) < maxDiscrepancies {
		s.Discrepancies = append(s.Discrepancies, Discrepancy{line, what, stated, computed})
	}
}

func (s *Summary) warn(format string, args ...any) {
	if len(s.Warnings) < maxDiscrepancies {
		s.Warnings = append(s.Warnings, fmt.Sprintf(format, args...))
	}
}

// Options say what a file does not say by itself.
type Options struct {
	// Layout is the caller's, for a table. If it has no columns, the saved layouts are tried before the usual headings.
	Layout Layout
	Saved  []Layout
	// Window selects the rows of one settlement window.
	Window string
	// UsualCurrency is assumed, with a warning, for a table that names none.
	UsualCurrency string
	// Day is that of the statement. It decides the order of day and month, if neither the layout nor the dates do.
	Day time.Time
	// Closings are the balances at which earlier statements have closed. They may show whether amounts include fees.
	Closings []money.Amount
}

// Read visits the rows of a statement. It returns the first error of visit unchanged.
func Read(content []byte, options Options, visit func(Row) error) (Summary, error) {
	var visitErr error
	plausible := plausibility{options: options}
	var zeroes int64
	forward := func(r Row) error {
		if r.movesNothing() {
			zeroes++
			return nil
		}
		plausible.add(&r)
		visitErr = visit(r)
		return visitErr
	}
	var summary Summary
	var err error
	budget := filelimit.NewBudget(filelimit.MaxRecords)
	switch head := headOf(content); {
	case isArchive(content):
		summary, err = readArchive(content, budget, forward)
	case strings.HasPrefix(head, "<"):
		summary, err = readCamt(content, budget, forward)
	case mt940Start.MatchString(head):
		summary, err = readMT940(content, budget, forward)
	default:
		var p *plan
		if p, err = propose(content, options); err == nil {
			summary, err = newTable(p, options, forward).read(content)
		}
	}
	if err == nil {
		summary.Skipped += zeroes
		summary.readPeriod()
		err = plausible.check(&summary)
	}
	if err != nil && visitErr == nil {
		return summary, fmt.Errorf("statement: %w", err)
	}
	summary.checkEnds()
	summary.checkPages()
	summary.joinPages()
	return summary, visitErr
}

// headOf returns the ASCII characters at the start of a file, whatever its encoding.
func headOf(content []byte) string {
	head := slices.DeleteFunc(slices.Clone(content[:min(len(content), 4096)]), func(c byte) bool { return c == 0 || c > unicode.MaxASCII })
	return strings.TrimSpace(string(head))
}

// Bounds on the references of a row.
const (
	maxReferenceBytes = 200
	maxReferences     = 16
)

// placeholders stand where a reference is absent, or is given elsewhere in the row.
var placeholders = []string{"", "nonref", "noref", "notprovided", "na", "eref", "kref", "mref", "pref", "marf"}

// firstReference returns the first name that is no placeholder.
func firstReference(names ...string) string {
	for _, name := range names {
		if !slices.Contains(placeholders, fold(name)) && len(name) <= maxReferenceBytes {
			return strings.TrimSpace(name)
		}
	}
	return ""
}

// accountName removes the spaces that files put into an account's number.
func accountName(text string) string {
	if strings.ContainsFunc(text, unicode.IsLower) {
		return strings.Join(strings.Fields(text), " ")
	}
	return strings.Join(strings.Fields(text), "")
}

// addReferences adds names to a row. Banks have room for 35 characters, so a UUID may have lost its hyphens.
func (r *Row) addReferences(names ...string) {
	for _, name := range names {
		name = strings.TrimSpace(name)
		spellings := []string{name}
		if id, err := uuid.Parse(name); err == nil {
			spellings = []string{id.String(), name}
		}
		for _, s := range spellings {
			placeholder := slices.Contains(placeholders, fold(s))
			usable := len(s) <= maxReferenceBytes && !strings.ContainsFunc(s, unicode.IsControl)
			if usable && !placeholder && len(r.References) < maxReferences && !slices.Contains(r.References, s) {
				r.References = append(r.References, s)
			}
		}
	}
}

var (
	referenceLike = regexp.MustCompile(`[A-Za-z0-9][A-Za-z0-9:_-]{6,}[A-Za-z0-9]`)
	// wholeWord also has the punctuation that is either part of a reference, as in INV/2026/17, or between two.
	wholeWord  = regexp.MustCompile(`[A-Za-z0-9][A-Za-z0-9:_./-]{6,}[A-Za-z0-9]`)
	longNumber = regexp.MustCompile(`\b\d{8,}\b`)
)

// Names returns the references, and for a row without one of its own, the long numbers in its description. These may be phone numbers,
// so they serve only to look for a payment. A sweep or interest must name no payment, so each word of its description counts.
func (r *Row) Names() []string {
	names := r.writtenNames()
	if own := r.Identify(); own.Operation != "" && own.Evidence != rowmatch.Declared {
		return append(slices.Clip(names), rail.ShortReference(own.Operation))
	}
	return names
}

// Identify returns the operation or the submission that the row names.
func (r *Row) Identify() rowmatch.Name {
	// A reference may stand between separators in a field too, and may be whole only where the lines of a text were joined.
	text := r.Text + " " + strings.Join(r.References, " ")
	return rowmatch.Identify(rowmatch.Row{References: r.Declared(), Text: text, Amount: r.Amount})
}

// Declared returns the references without those from the description.
func (r *Row) Declared() []string {
	if len(r.quoted) == 0 {
		return r.References
	}
	return slices.DeleteFunc(slices.Clone(r.References), func(name string) bool { return slices.Contains(r.quoted, name) })
}

func (r *Row) movesNothing() bool { return r.Amount.Minor == 0 && r.Fee == 0 && r.Status == Settled }

func (r *Row) writtenNames() []string {
	if r.Kind == Sweep || r.Kind == Interest {
		return slices.Concat(r.References, referenceLike.FindAllString(r.Text, maxReferences))
	}
	if r.Receipt != "" {
		return r.References
	}
	return slices.Concat(r.References, longNumber.FindAllString(r.Text, maxReferences))
}

// addText sets the description, and adds the words in it that may be references. Bare numbers are left out: they may be phone numbers.
func (r *Row) addText(text string) {
	const mostWords = 1_000
	r.Text = text
	known := len(r.References)
	for _, word := range slices.Concat(referenceLike.FindAllString(text, mostWords), wholeWord.FindAllString(text, mostWords)) {
		if strings.ContainsFunc(word, unicode.IsDigit) && strings.ContainsFunc(word, unicode.IsLetter) {
			r.addReferences(word)
		}
	}
	r.quoted = append(r.quoted, r.References[known:]...)
}

// addLine adds a further line to the description. Its references come last, so that a row keeps the first one that it had without it.
func (r *Row) addLine(text string) {
	const maxLength = 4 << 10
	if first := r.Text; text != "" {
		r.addText(text)
		r.Text, r.isReread = first, true
		if len(first) < maxLength {
			r.Text += "\n" + text
		}
	}
}

// IsReread reports whether an earlier reading of its file may have lacked its day, or the further lines of its description.
func (r *Row) IsReread() bool { return r.isReread }

// fold reduces text to its letters and digits in lower case.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}
