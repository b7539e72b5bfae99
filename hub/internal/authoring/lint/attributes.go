package lint

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
)

// Tenant is what [CheckAttributes] needs of a tenant's settings.
type Tenant struct {
	ID string
	// Binds has the ids of its flows and hooks, and Attributes those that the hub reads from its accounts.
	Binds, Attributes []string
}

// CheckAttributes adds a warning for each attribute that a model reads, and that the hub does not read from the accounts.
func CheckAttributes(files []File, tenants []Tenant) {
	for i := range files {
		f, warned := &files[i], map[string]bool{}
		warn := func(where string, ids []string, reads []fieldlint.Attribute) {
			for _, read := range reads {
				cause := unlisted(tenants, ids, read)
				warning := fmt.Sprintf("%s: %s never has %s, because %s in accountAttributes", where, read.Of, read.Name, cause)
				if cause != "" && !warned[warning] {
					f.Warnings, warned[warning] = append(f.Warnings, warning), true
				}
			}
		}
		for _, p := range f.models {
			for _, formula := range p.Formulas() {
				warn("process "+p.ID+": element "+formula.Element, []string{p.ID}, fieldlint.AttributesIn(formula.Expr.Source()))
			}
		}
		if f.Model != nil {
			warn(f.File, f.Decisions, decisionlint.AttributesIn(f.Content))
		}
	}
}

// unlisted returns why the models with some ids do not get an attribute, or "" if they may.
func unlisted(tenants []Tenant, ids []string, read fieldlint.Attribute) string {
	lists := func(t Tenant) bool { return slices.Contains(t.Attributes, read.Name) }
	if !slices.ContainsFunc(tenants, lists) {
		return "no tenant lists it"
	}
	for _, t := range tenants {
		binds := slices.ContainsFunc(ids, func(id string) bool { return slices.Contains(t.Binds, id) })
		if binds && !lists(t) && !read.OfPayee() {
			return "tenant " + t.ID + " does not list it"
		}
	}
	return ""
}
