package state

import (
	"slices"

	"github.com/payhub/payhub/engine/record"
)

// terminateAfter lists the ids of the elements whose end terminates a process instance.
type terminateAfter []string

// Fields implements the row codec.
func (ids *terminateAfter) Fields(c *record.Codec) { c.Strings((*[]string)(ids)) }

// TerminatesAfter reports whether a runtime instruction terminates a process instance after an element.
func (v *View) TerminatesAfter(instance int64, elementID string) bool {
	ids, ok := loadOf[terminateAfter](v, tableRuntimeInstruction, instance)
	return ok && slices.Contains(*ids, elementID)
}

// InsertRuntimeInstructions stores the runtime instructions of a new process instance.
func (t *Tables) InsertRuntimeInstructions(instance int64, instructions []record.CreationInstruction) {
	var ids terminateAfter
	for _, i := range instructions {
		ids = append(ids, i.AfterElementID)
	}
	t.overlay.insert(t.key(tableRuntimeInstruction).num(instance), t.overlay.encode(&ids))
}

// DeleteRuntimeInstructions removes the runtime instructions of a process instance that has ended.
func (t *Tables) DeleteRuntimeInstructions(instance int64) {
	t.overlay.remove(t.key(tableRuntimeInstruction).num(instance))
}
