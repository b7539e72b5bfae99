package payroll

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// lineFormat is the position of a row of a sheet.
const lineFormat = "line %d"

// Violation is one validation error of a file.
type Violation struct {
	Fault intake.Fault
	// Row is a position such as "line 3", and may be empty. Field is the file's name for a field there, or else any part of the file.
	Row, Field string
	// Problem continues a sentence that begins with the path.
	Problem string
}

// Path joins the row and the field.
func (v Violation) Path(separator string) string {
	if v.Row == "" {
		return v.Field
	}
	return v.Row + separator + v.Field
}

// String returns the whole sentence.
func (v Violation) String() string { return v.Path(", ") + " " + v.Problem }

type violations []Violation

func (v *violations) add(fault intake.Fault, field, format string, args ...any) {
	*v = append(*v, Violation{Fault: fault, Field: field, Problem: fmt.Sprintf(format, args...)})
}

// addAll adds violations whose fields have the file's names already.
func (v *violations) addAll(all intake.Violations) { v.addRenamed(all, nil) }

func (v *violations) addRenamed(all intake.Violations, names map[intake.Field]string) {
	name := func(f intake.Field) string { return cmp.Or(names[f], string(f)) }
	for _, x := range all {
		*v = append(*v, Violation{Fault: x.Fault, Field: name(x.Field), Problem: x.Problem(name)})
	}
}

func (v *violations) checkText(field, value string, limit int) {
	v.addAll(intake.CheckText(intake.Field(field), value, limit))
}

func (v *violations) checkIdentifier(typeField, kind, idField, id string) {
	v.addAll(intake.CheckIdentifier(intake.Field(typeField), kind, intake.Field(idField), id))
}

func (v *violations) checkMoney(amountField, currencyField string, a contract.Amount) {
	v.addAll(intake.CheckMoney(intake.Field(amountField), intake.Field(currencyField), a))
}

// ranks give the order of Payment Hub EE's errors. Any other fault has the rank 0.
var ranks = map[intake.Fault]int{intake.Missing: -1, intake.NotPositive: 1, intake.SameParties: 2}

func (v violations) ranked() []Violation {
	return slices.SortedStableFunc(slices.Values(v), func(a, b Violation) int { return ranks[a.Fault] - ranks[b.Fault] })
}
