package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// variablesUpdated gives variables of a scope new values.
func variablesUpdated(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.Variables)
	present := t.StoredVariables(v.ScopeKey)
	b := record.BuilderFor(present, v.Document)
	finder := v.Document.Finder()
	present.Each(func(e record.Entry) bool {
		if updated, ok := finder.Get(e.Name); ok {
			t.DeleteLargeValue(e.Value)
			e.Value = updated.Value
		}
		b.Add(e.Name, e.KeyOffset, e.Value)
		return true
	})
	putVariables(t, v, b.Document(), false)
}
