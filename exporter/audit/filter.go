package audit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/record"
)

// Filter says which records a sink gets. The zero value is what Zeebe's exporters take when nothing is set: events of
// all its value types but JOB_BATCH and PROCESS_EVENT.
type Filter struct {
	// Records are the kinds of records: event, command, rejection. Empty is event; "none" is for a stream of payment events alone.
	Records []string `koanf:"records"`
	// Include are the only value types, by Zeebe's names, in place of the usual ones; "usual" among them stands for
	// those. payhub's own value types (EXPORTER, CREATED_ONCE …) come only if they are named here.
	Include []string `koanf:"include"`
	// Exclude are value types that are left out.
	Exclude []string `koanf:"exclude"`
}

// usual stands for the value types that are taken when none is named.
const usual = "USUAL"

// firstOwn is the first value type that Zeebe does not have.
const firstOwn = 1000

// Accept makes the filter; an error names what is no kind of record and no value type.
func (f Filter) Accept() (func(*record.Record) bool, error) {
	var kinds [3]bool
	kinds[record.Event] = len(f.Records) == 0
	for _, name := range f.Records {
		if len(f.Records) == 1 && strings.EqualFold(name, "none") {
			break
		}
		kind := slices.Index([]string{"event", "command", "rejection"}, strings.ToLower(name))
		if kind < 0 {
			return nil, fmt.Errorf("filter.records has %q: there are event, command and rejection, or none alone", name)
		}
		kinds[kind] = true
	}
	all := record.ValueTypes()
	taken := make([]bool, slices.Max(all)+1)
	include := f.Include
	if len(include) == 0 {
		include = []string{usual}
	}
	for _, name := range include {
		if err := mark(taken, "include", name, true); err != nil {
			return nil, err
		}
	}
	for _, name := range f.Exclude {
		if err := mark(taken, "exclude", name, false); err != nil {
			return nil, err
		}
	}
	taken[record.VariablesValue] = taken[record.VariableValue] // one record in the log, many on the way out
	if !slices.Contains(taken, true) {
		return nil, fmt.Errorf("filter leaves no value type: remove something from filter.exclude")
	}
	return func(r *record.Record) bool {
		return kinds[r.Type] && int(r.ValueType) < len(taken) && taken[r.ValueType]
	}, nil
}

// mark takes a value type in or out by its name.
func mark(taken []bool, where, name string, in bool) error {
	var names []string
	name = strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	for _, t := range record.ValueTypes() {
		isUsual := t < firstOwn && t != record.JobBatchValue && t != record.ProcessEventValue
		switch {
		case t == record.VariablesValue:
			continue
		case name == t.String():
			taken[t] = in
			return nil
		case name == usual && isUsual:
			taken[t] = in
		}
		names = append(names, t.String())
	}
	if name == usual {
		return nil
	}
	return fmt.Errorf("filter.%s has %q, which is not a value type (there are usual, %s)", where, name, strings.Join(names, ", "))
}
