package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// CheckMigration makes those checks of [Migrate] that need only the two processes and the ids of an instance's active elements.
// A migration that passes them may still be rejected for the instance's state, such as a token at a join.
func CheckMigration(source, target *bpmn.Process, instructions []record.MappingInstruction, active []string) *Rejection {
	m := &migration{source: &state.Definition{Graph: source}, target: &state.Definition{Graph: target}, mapped: map[string]string{}}
	if rejection := m.readInstructions(instructions); rejection != nil {
		return rejection
	}
	m.mapped[source.ID] = target.ID
	elements := []*bpmn.Element{source.Root()}
	for _, id := range active {
		if e := source.Element(id); e != nil {
			elements = append(elements, e)
		}
	}
	for _, e := range elements {
		from := &Execution{Element: e}
		to, rejection := m.targetOf(from)
		if rejection == nil {
			rejection = m.checkCatchEvents(&move{from: from, to: &Execution{Element: to}})
		}
		if rejection != nil {
			return rejection
		}
	}
	return nil
}
