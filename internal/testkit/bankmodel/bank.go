// Package bankmodel generates the account of a bank that executes one payroll or some single payments, and prints its statements.
// It knows nothing of how payhub matches them.
package bankmodel

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Days is the number of days that a bank books, and Opening is its balance before them, in cents.
const (
	Days          = 3
	Opening int64 = 9_000_000_00
)

// Payroll is a file that the bank has got.
type Payroll struct {
	ID, Account string
	// Day is its execution date.
	Day   time.Time
	Wages []Wage
}

// Wage is a row of a payroll.
type Wage struct {
	Reference  string
	Cents      int64
	IsRejected bool
}

// Habits say how a bank books a payroll.
type Habits struct {
	// Debits is rows, sum or sums.
	Debits string
	// CreditBack is how a rejected wage comes back: reference, own, text or sum. With none, it is never debited.
	CreditBack string
	// Spelling of a reference is plain, capitals, text or cut.
	Spelling string
	// LateDays is how many days after the execution date a debit may come.
	LateDays int
}

// CutLength is what the spelling cut keeps.
const CutLength = 16

// Pick returns one of some values.
func Pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// DrawHabits returns any combination.
func DrawHabits(random *rand.Rand) Habits {
	return Habits{
		Debits: Pick(random, "rows", "rows", "sum", "sums"), CreditBack: Pick(random, "none", "reference", "own", "text", "sum"),
		Spelling: Pick(random, "plain", "capitals", "text", "cut"), LateDays: random.IntN(2),
	}
}

// Entry is a movement of the account. Its day counts from the execution date.
type Entry struct {
	ID, Reference, Text, Batch string
	Day, Count                 int
	Cents                      int64
	IsCharge                   bool
}

// Book returns the entries of all days, oldest first.
func (p Payroll) Book(h Habits, random *rand.Rand) (entries []Entry) {
	debited := slices.DeleteFunc(slices.Clone(p.Wages), func(w Wage) bool { return w.IsRejected && h.CreditBack == "none" })
	rejected := slices.DeleteFunc(slices.Clone(debited), func(w Wage) bool { return !w.IsRejected })
	switch half := len(debited) / 2; {
	case h.Debits == "rows":
		for _, w := range debited {
			entries = append(entries, entryOf(w.Reference, -w.Cents, h.Spelling))
		}
	case h.Debits == "sums" && half > 0:
		entries = []Entry{p.sumOf(debited[:half], -1), p.sumOf(debited[half:], -1)}
	default:
		entries = []Entry{p.sumOf(debited, -1)}
	}
	debits := len(entries)
	if h.CreditBack == "sum" && len(rejected) > 0 {
		entries, rejected = append(entries, p.sumOf(rejected, 1)), nil
	}
	for _, w := range rejected {
		spelling := h.CreditBack
		if spelling == "reference" {
			spelling = h.Spelling
		}
		entries = append(entries, entryOf(w.Reference, w.Cents, spelling))
	}
	for i := range entries {
		entries[i].Day = h.LateDays + random.IntN(2)
		if i < debits {
			entries[i].Day = random.IntN(h.LateDays + 1)
		}
	}
	return withCharges(entries)
}

func entryOf(reference string, cents int64, spelling string) Entry {
	e := Entry{Cents: cents}
	switch spelling {
	case "plain":
		e.Reference = reference
	case "capitals":
		e.Reference = strings.ToUpper(reference)
	case "cut":
		e.Reference = reference[:CutLength]
	case "text":
		e.Text = "WAGE-" + strings.ToUpper(reference) + "_JAN"
	}
	return e
}

func (p Payroll) sumOf(wages []Wage, sign int64) Entry {
	e := Entry{Batch: p.ID, Count: len(wages)}
	for _, w := range wages {
		e.Cents += sign * w.Cents
	}
	return e
}

// Page is a part of one day's statement.
type Page struct {
	Day              int
	Opening, Closing int64
	IsFirst, IsLast  bool
	Entries          []Entry
}

// Paginate cuts each day into pages of up to size entries.
func Paginate(entries []Entry, size int) (pages []Page) {
	balance := Opening
	for day := range Days {
		ofDay := slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return e.Day != day })
		for from := 0; from < len(ofDay); from += size {
			to := min(from+size, len(ofDay))
			page := Page{Day: day, Opening: balance, IsFirst: from == 0, IsLast: to == len(ofDay), Entries: ofDay[from:to]}
			for _, e := range page.Entries {
				balance += e.Cents
			}
			page.Closing = balance
			pages = append(pages, page)
		}
	}
	return pages
}
