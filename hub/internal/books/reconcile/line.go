package reconcile

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// maxText bounds the stored description of a row, in bytes.
const maxText = 400

func storedText(text string) string { return strings.ToValidUTF8(text[:min(len(text), maxText)], "") }

// firstLine returns a description without the lines that a layout may or may not add to it.
func firstLine(text string) string {
	first, _, _ := strings.Cut(text, "\n")
	return first
}

// isSameText reports whether two descriptions are equal, or one has further lines.
func isSameText(a, b string) bool {
	return foldText(a) == foldText(b) || strings.HasPrefix(a, b+"\n") || strings.HasPrefix(b, a+"\n")
}

// line is a row of a statement, or a total or balance that its rows contradict. Its JSON form is stored.
type line struct {
	statement.Row
	Number      int64
	Discrepancy *statement.Discrepancy `json:",omitempty"`
	// ID is the same in every file that has the row. A row of data format 3 is stored without one.
	ID string `json:",omitempty"`
	// Day is the row's own date, if that can be read. The day whose journal has the row is that of its statement.
	Day string `json:",omitempty"`

	// Key is the one that it is stored under. Run is that of a stored statement, and empty for the run's own.
	Key string `json:",omitempty"`
	Run string `json:",omitempty"`
	// Listed counts how often the run's statement has it, which is more than once only in the files of an archive.
	Listed int64 `json:",omitempty"`
	// Elsewhere reports that it is booked to a payment which the run has not loaded.
	Elsewhere bool `json:",omitempty"`
	// Itemised reports that it is one sum, whose money other lines have. Member is set for those that the run has derived from it,
	// and is the key of their payment.
	Itemised bool   `json:",omitempty"`
	Member   string `json:",omitempty"`
	// Unshared is what the shares of an itemised sum lack of its amount. That of the sums which count together adds up to nothing.
	Unshared int64 `json:",omitempty"`
	// IsSuggestedSum reports that it stands for members of its submission once operators approve that.
	IsSuggestedSum bool `json:",omitempty"`
	// InCreditText reports that it is a credit which names a payout or a submission only in its text.
	InCreditText bool `json:",omitempty"`
	// NamedOriginal is the payment that a return's row names, if the return is not booked on that.
	NamedOriginal string `json:",omitempty"`
	// Set is the id of the approved set that explains it. With Member, it is that set's charge.
	Set string `json:",omitempty"`
	// booked is the part of its amount that bookings account for, and that Amount lacks.
	booked int64
	// isMatched reports that an operator has matched it to its payment.
	isMatched bool
	// inBalance reports that its statement has balances, which the row has changed if it moves.
	inBalance bool
	// feeReading reports whether its amount is known to be all that it has moved, or its fee is known to have moved too.
	feeReading struct{ isIncluded, isExtra bool }
}

// part names the rows of its statement that cannot repeat each other: those of one file in an archive, or of all its pages.
func (l line) part() string {
	if l.OfPage {
		return ""
	}
	return l.File
}

func (l line) size() amount { return amount(l.Amount).abs() }

// moves reports whether the row has changed the balance.
func (l line) moves() bool {
	return l.Discrepancy == nil && !l.Itemised && l.Status != statement.Failed && l.Status != statement.Pending
}

func digest(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))
	return fmt.Sprintf("%x", sum[:12])
}

// entry returns the digest by which other files find the row, whatever references they give it.
func (l line) entry(tenant string) string {
	if l.EntryID == "" {
		return ""
	}
	return digest(tenant, l.EntryID, l.Day, l.Amount)
}

func (s *items) addLine(key string, wanted bool, l line) {
	s.add(key, lineItem, fmt.Sprintf("%s %012d", l.Run, l.Number), wanted, l)
}

// sourced is a row with its statement.
type sourced struct {
	line
	from *ops.StoredStatement
}

func (s *sourced) account() string { return keyOfAccount(s.from, s.Account, string(s.Amount.Currency)) }

// repeats reports whether two rows of different files are one movement. They have the same key, size and status.
func (s *sourced) repeats(o *sourced) bool {
	switch placed := placeOf(s.from) != "" && placeOf(o.from) != ""; {
	case placed && !sharePlace(s.from, o.from):
		return false
	case placed && !s.from.List && !o.from.List && s.account() != o.account():
		return false
	case !placed && s.Account != "" && o.Account != "" && s.Account != o.Account:
		return false
	case s.Amount != o.Amount && s.Directed == o.Directed, s.adjoins(o):
		return false
	}
	sameFormat := s.from.Summary.Format == o.from.Summary.Format
	switch {
	case sameFormat && s.EntryID != "" && o.EntryID != "" && s.EntryID != o.EntryID:
		return false
	case !s.Directed && (s.Kind == statement.Reversal) != (o.Kind == statement.Reversal):
		return false
	case sameFormat && s.EntryID == "" && len(s.References) == 0 && o.Text != "" && !isSameText(s.Text, o.Text):
		return false
	case s.Day != "" && o.Day != "":
		return s.Day == o.Day || s.Date == o.Date
	case sameFormat && s.Date != "" && o.Date != "":
		return s.Date == o.Date
	}
	// Without a date, a reference such as CHARGES may be that of every day's charge.
	return s.from.Date == o.from.Date || strings.ContainsFunc(s.Key, unicode.IsDigit)
}

// adjoins reports whether two rows are on consecutive pages: one statement opens at the balance that the other closes at.
// Those of two days do not count, because they also adjoin if they overlap by rows that add up to nothing.
func (s *sourced) adjoins(o *sourced) bool {
	if s.from.Date != o.from.Date {
		return false
	}
	a, b := s.balance(), o.balance()
	if a == nil || b == nil || a.Opening == b.Opening || a.Closing == b.Closing {
		return false
	}
	return a.Closing == b.Opening || b.Closing == a.Opening
}

// balance returns that of the row's account on its statement, or nil.
func (s *sourced) balance() *ops.StatementBalance {
	for i, b := range s.from.Summary.Balances {
		if b.Account == s.Account && b.Currency == string(s.Amount.Currency) {
			return &s.from.Summary.Balances[i]
		}
	}
	return nil
}

func foldText(text string) string { return strings.ToLower(strings.Join(strings.Fields(text), " ")) }

// outranks reports whether this copy of a row counts instead of another: it says more, or its statement is of an earlier day.
func (s *sourced) outranks(o *sourced) bool {
	if placed := placeOf(s.from) != ""; placed != (placeOf(o.from) != "") {
		return placed
	}
	if s.from.List != o.from.List { // a list may be replaced
		return o.from.List
	}
	return s.from.Date < o.from.Date
}

// rowIndex keeps one copy of each row of a key.
type rowIndex struct {
	tenant string
	rows   []*sourced
	byID   map[string]*sourced
	// unclaimed has the rows of earlier files that the current file has not repeated yet. So two equal rows of one file stay two.
	unclaimed map[rowShape][]*sourced
	// occurrences counts the ids that were derived from each content.
	occurrences map[string]int
	// displaced are the days that have lost a row to the run's statement.
	displaced []string
}

type rowShape struct {
	size   amount
	status statement.Status
}

// distinct indexes the copies of the rows of one key, file by file.
func distinct(tenant string, copies []*sourced) *rowIndex {
	slices.SortStableFunc(copies, func(a, b *sourced) int {
		ownLast := cmp.Compare(a.Listed, b.Listed)
		return cmp.Or(ownLast, cmp.Compare(a.from.StoredAt, b.from.StoredAt), cmp.Compare(a.from.Date, b.from.Date),
			cmp.Compare(a.part(), b.part()))
	})
	x := &rowIndex{tenant: tenant, byID: map[string]*sourced{}, occurrences: map[string]int{}}
	var run, file string
	for _, s := range copies {
		if s.ID == "" && (s.from.Run != run || s.part() != file) {
			run, file, x.unclaimed = s.from.Run, s.part(), map[rowShape][]*sourced{}
			for _, earlier := range x.rows {
				if shape := (rowShape{earlier.size(), earlier.Status}); earlier.from.Run != run || earlier.part() != file {
					x.unclaimed[shape] = append(x.unclaimed[shape], earlier)
				}
			}
		}
		x.add(s)
	}
	return x
}

func (x *rowIndex) add(s *sourced) {
	if s.ID == "" {
		s.ID = x.identify(s)
	}
	first := x.byID[s.ID]
	if first == nil {
		x.rows, x.byID[s.ID] = append(x.rows, s), s
		return
	}
	listed := first.Listed + s.Listed
	if s.outranks(first) {
		if s.Run == "" {
			x.displaced = append(x.displaced, first.from.Date)
		}
		*first = *s
	}
	first.Listed = listed
}

// identify returns the id of the row that a copy repeats, or else a new one.
func (x *rowIndex) identify(s *sourced) string {
	shape := rowShape{s.size(), s.Status}
	candidates := x.unclaimed[shape]
	if i := slices.IndexFunc(candidates, s.repeats); i >= 0 {
		id := candidates[i].ID
		candidates[i] = candidates[0]
		x.unclaimed[shape] = candidates[1:]
		return id
	}
	content := digest(x.tenant, placeOf(s.from), s.account(), cmp.Or(s.Day, s.from.Date), s.Key, s.Amount, s.Status)
	for {
		x.occurrences[content]++
		if id := digest(content, x.occurrences[content]); x.byID[id] == nil {
			return id
		}
	}
}
