package payroll

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// Upload is an operator's file.
type Upload struct {
	Tenant string
	// Order has the request's CorrelationID, FileName, CreatedBy and ExecuteAt.
	Order   contract.BatchOrder
	Content []byte
	// Layout is nil for a file with the standard columns.
	Layout *Layout
	// SkipZeroRows leaves out the rows whose amount is zero. Otherwise they are errors.
	SkipZeroRows bool
}

// Layout says how to read a sheet that lacks the standard columns.
type Layout struct {
	// Columns is empty for those of the last upload with the same headings.
	Columns []Column `json:"columns,omitempty"`

	// The other fields have the values that all rows share. Each is empty if the sheet has a column for it.
	Payer       contract.Party `json:"payer,omitzero"`
	PayeeType   string         `json:"payeeType,omitempty"`
	Currency    string         `json:"currency,omitempty"`
	Institution string         `json:"payeeDfspId,omitempty"`
}

// Column gives a heading its meaning.
type Column struct {
	Heading string `json:"heading"`
	// Field is the name of a standard column, or [Ignore].
	Field string `json:"field"`
}

// Ignore is the field of a column that is not read.
const Ignore = "ignore"

// FieldOf returns the field of a heading, or "" if the layout does not list it.
func (l Layout) FieldOf(heading string) string {
	for _, column := range l.Columns {
		if SameHeading(column.Heading, heading) {
			return column.Field
		}
	}
	return ""
}

// SameHeading reports whether two headings differ at most in letter case and spacing.
func SameHeading(a, b string) bool { return foldHeading(a) == foldHeading(b) }

func foldHeading(heading string) string { return strings.ToLower(intake.OneLine(heading)) }

const (
	apiLayouts  = "batch.layout"
	entryLayout = "layout"
)

// Layouts has the last layout that a tenant has used for each set of headings.
type Layouts struct {
	Engine register.Engine
	Tenant string
}

func (l Layouts) register(headings []string) register.Register {
	var folded []string
	for _, heading := range headings {
		if heading != "" {
			folded = append(folded, foldHeading(heading))
		}
	}
	slices.Sort(folded)
	key := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", folded)))
	return register.Register{Engine: l.Engine, Key: sdk.OnceKey{Tenant: l.Tenant, API: apiLayouts, Key: key}}
}

// Find returns the layout of some headings, in any order. It has no columns if there is none.
func (l Layouts) Find(ctx context.Context, headings []string) (Layout, error) {
	entries, err := l.register(headings).Read(ctx)
	var last Layout
	for _, entry := range slices.Backward(entries) {
		if entry.Name == entryLayout {
			err = json.Unmarshal(entry.Variables, &last)
			break
		}
	}
	return last, err
}

// Remember stores the layout of some headings.
func (l Layouts) Remember(ctx context.Context, headings []string, layout Layout) error {
	last, err := l.Find(ctx, headings)
	if err != nil || reflect.DeepEqual(last, layout) {
		return err
	}
	return l.register(headings).Append(ctx, sdk.Append{Name: entryLayout, Variables: layout}, register.Pin())
}

// Sheet describes a file whose columns are not known, so that an operator can give its layout.
type Sheet struct {
	// Layout has a column for each heading, whose field is empty if it is not known.
	Layout Layout `json:"layout"`
	// Remembered is true if the layout is that of an earlier upload.
	Remembered bool `json:"remembered"`
	// Examples has the first values of each column.
	Examples [][]string `json:"examples"`
}

// ColumnsError means that a file is invalid because of its columns.
type ColumnsError struct {
	batch.InvalidError
	Sheet Sheet
}

// Unwrap returns the validation errors.
func (e *ColumnsError) Unwrap() error { return e.InvalidError }
