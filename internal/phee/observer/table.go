package observer

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"
)

//go:embed published.yaml
var publishedYAML []byte

// anyTenant stands for a tenant's id at the end of a job type.
const anyTenant = "DFSPID"

// table is published.yaml, split by what a payment stores of it.
type table struct {
	// implied are the money jobs that [Declared.Connectors] stands for. They never change.
	implied []Declaration
	// harmless are the job types that move no money for any tenant. They never change either.
	harmless []string
	// recorded are the current entries of the types that have changed since. A new payment has them in [Declared.Jobs].
	recorded []Declaration
}

var published = sync.OnceValue(func() (t table) {
	var file struct {
		Jobs []struct {
			Declaration    `yaml:",inline"`
			Added, Retired bool
		}
	}
	if err := yaml.UnmarshalWithOptions(publishedYAML, &file, yaml.Strict()); err != nil {
		panic(err) // The file is embedded, and a test reads it.
	}
	hasChanged := map[string]bool{}
	for _, row := range file.Jobs {
		hasChanged[row.Type] = hasChanged[row.Type] || row.Added || row.Retired
	}
	for _, row := range file.Jobs {
		if hasChanged[row.Type] && !row.Retired {
			t.recorded = append(t.recorded, row.Declaration)
		}
		if !row.Added && row.Step != StepNone {
			t.implied = append(t.implied, row.Declaration)
		}
		if !row.Added && (row.Step == StepNone || row.Step == StepRelease) { // A release only gives the payer's money back.
			t.harmless = append(t.harmless, row.Type)
		}
	}
	return t
})

// appendMissing appends the entries of the table, for a tenant, whose types are not declared yet.
func appendMissing(declared, entries []Declaration, tenant string) []Declaration {
	all := slices.Clone(declared)
	for _, entry := range entries {
		entry.Type = strings.Replace(entry.Type, anyTenant, tenant, 1)
		if !slices.ContainsFunc(declared, func(d Declaration) bool { return d.Type == entry.Type }) {
			all = append(all, entry)
		}
	}
	return all
}

// withCurrentTable returns the terms with which a new payment starts.
func (t Terms) withCurrentTable() Terms {
	if t.Declared != nil && t.Declared.Connectors {
		declared := *t.Declared
		declared.Jobs = appendMissing(declared.Jobs, published().recorded, t.Owner())
		t.Declared = &declared
	}
	return t
}

// Declares reports whether the status of a new payment can account for the jobs of a type. The hub's own workers for Payment Hub EE's
// money jobs report their steps themselves.
func (t Terms) Declares(jobType string) bool {
	return t.withCurrentTable().isKnown(jobType) || !t.Declared.Connectors && isExternalMoneyJob(jobType)
}
