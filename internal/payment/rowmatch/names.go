// Package rowmatch says what the rows of a provider's statement are, and on what evidence. It is pure. A rail's reader and the
// reconciliation both use it, so that they cannot disagree about a row:
//
//  1. [Identify] finds the payout or the submission that a row names.
//  2. [Sums] divides the rows that name a submission among its payouts.
//  3. [Suggest] pairs the remaining rows with the payouts that they resemble. A suggestion counts only once operators have approved it.
package rowmatch

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
)

// Evidence is what connects a row with a payout or a submission.
type Evidence int

// The kinds of evidence.
const (
	None Evidence = iota
	// Declared is a field for references.
	Declared
	// DebitText is the text of a debit, which only the account's holder and its provider can write.
	DebitText
	// CreditText is the text of a credit. A stranger can write that, so it only suggests.
	CreditText
)

// Row is an entry of a statement.
type Row struct {
	// References are the declared ones, best first.
	References []string
	Text       string
	// Amount is negative for a debit.
	Amount money.Amount
}

// Name is what a row names: the reference of an operation, or else the id of a submission.
type Name struct {
	Operation, Submission string
	Evidence              Evidence
}

// The lengths of the references that the hub makes.
const (
	submissionLength = 21
	shortLength      = 35
	// MinCutLength is that of the shortest beginning of a reference that is compared.
	MinCutLength = 8
)

var (
	submissionForm = regexp.MustCompile(`^S\d{6}[A-Z2-7]{14}$`)
	cutForm        = regexp.MustCompile(`(?i)^[0-9a-f]{8,32}(p\d?)?$`)
	longForm       = regexp.MustCompile(`(?i)^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(:|$)`)
)

// IsSubmission reports whether a text is the id of a submission, as the hub writes it.
func IsSubmission(text string) bool {
	return len(text) == submissionLength && submissionForm.MatchString(text)
}

// MayBeCut reports whether a text may be the beginning of a short reference.
func MayBeCut(text string) bool { return cutForm.MatchString(text) }

// Cut returns what a provider that keeps some characters prints for the reference of an operation.
func Cut(operation string, length int) string {
	return rail.ShortReference(operation)[:min(length, shortLength)]
}

// Canonical returns the reference of a payment or an operation in the hub's own letter case, and any other text unchanged.
func Canonical(text string) string {
	if nameOf(text).Operation != "" || longForm.MatchString(text) {
		return strings.ToLower(text)
	}
	return text
}

func nameOf(word string) (name Name) {
	switch {
	case len(word) == submissionLength && IsSubmission(strings.ToUpper(word)):
		name.Submission = strings.ToUpper(word)
	case len(word) == shortLength && rail.ExpandReference(word) != word:
		name.Operation = rail.ExpandReference(word)
	}
	return name
}

// Identify finds the references that the hub has made, in any letter case. An operation outranks a submission, and a field outranks the
// text. A text with two different operations, or two submissions, names neither.
func Identify(row Row) Name {
	var declared Name
	for _, reference := range row.References {
		name := nameOf(strings.TrimSpace(reference))
		if name.Operation != "" {
			return Name{Operation: name.Operation, Evidence: Declared}
		}
		if name.Submission != "" && declared.Evidence == None {
			declared = Name{Submission: name.Submission, Evidence: Declared}
		}
	}
	quoted := nameInText(row.Text)
	if quoted == (Name{}) || quoted.Operation == "" && declared.Evidence != None {
		return declared
	}
	quoted.Evidence = DebitText
	if row.Amount.IsPositive() {
		quoted.Evidence = CreditText
	}
	return quoted
}

func nameInText(text string) Name {
	var operations, submissions []Name
	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		switch name := nameOf(word); {
		case name.Operation != "":
			operations = append(operations, name)
		case name.Submission != "":
			submissions = append(submissions, name)
		}
	}
	for _, names := range [][]Name{operations, submissions} {
		if len(slices.Compact(names)) == 1 {
			return names[0]
		}
	}
	return Name{}
}
