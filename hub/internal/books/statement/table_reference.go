package statement

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/payhub/payhub/internal/platform/schemeid"
	"github.com/payhub/payhub/internal/platform/sheet"
)

// compileTemplate turns a template such as IMPS-{ref}-* into a pattern for a whole cell. A * is any text, and the reference has no
// spaces. Both are as short as possible. It returns nil for no template.
func compileTemplate(template string) (*regexp.Regexp, error) {
	const mark = "{ref}"
	if template == "" {
		return nil, nil
	}
	if strings.Count(template, mark) != 1 || len(template) > maxReferenceBytes {
		return nil, fmt.Errorf("the template of the reference must have {ref} once, as in IMPS-{ref}-*, and at most %d bytes", maxReferenceBytes)
	}
	if strings.Contains(template, "*"+mark) || strings.Contains(template, mark+"*") {
		return nil, errors.New("the template of the reference needs a character between {ref} and *, such as a space or a hyphen")
	}
	wildcards := strings.NewReplacer(regexp.QuoteMeta(mark), `(\S+?)`, `\*`, `.*?`)
	return regexp.Compile(`(?is)^` + wildcards.Replace(regexp.QuoteMeta(template)) + `$`)
}

// addDeclaredReference adds the reference that the layout marks. A cell that does not fit the template, such as that of a charge, has none.
func (t *table) addDeclaredReference(row sheet.Row, id string, r *Row) (err error) {
	cell := id
	isInDescription := t.has("reference") && t.has("description") && t.at["reference"] == t.at["description"]
	switch {
	case !t.has("reference") && t.template == nil:
		return nil
	case t.has("reference") && t.template != nil:
		cell = t.cell(row, "reference")
	case t.has("reference"):
		if cell, err = t.identifier(row, "reference"); err != nil {
			return err
		}
	}
	if t.template != nil {
		m := t.template.FindStringSubmatch(cell)
		if m == nil {
			return nil
		}
		cell = m[1]
	}
	known := len(r.References)
	r.addReferences(schemeid.FromULID(cell))
	if isInDescription { // A payer may have written it, so it is no stronger evidence than the rest of the description.
		r.quoted = append(r.quoted, r.References[known:]...)
	} else if receipt := firstReference(cell); receipt != "" {
		r.Receipt = receipt
	}
	return nil
}
