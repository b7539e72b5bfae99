package core_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestMigrationLeavesTheJournalUnchanged(t *testing.T) {
	j := newJournalTest(t)
	j.complete(`{"out":"later"}`)
	before := j.entries()
	target := j.deploy("loop2.bpmn", strings.Replace(loopModel, `id="loop"`, `id="loop2"`, 1))
	j.must(1, j.owner, record.ProcessInstanceMigrationMigrate, &record.ProcessInstanceMigration{
		ProcessInstanceKey: j.owner, TargetProcessDefinitionKey: target.ProcessesMetadata[0].ProcessDefinitionKey,
		MappingInstructions: []record.MappingInstruction{{SourceElementID: "w", TargetElementID: "w"}},
	})
	if after := j.entries(); !slices.Equal(after, before) {
		t.Errorf("after the migration the journal is\n%s", strings.Join(after, "\n"))
	}
	j.complete(`{"out":"done"}`)
	if after := j.entries(); after[len(after)-1] != "END COMPLETED 0 {}" {
		t.Errorf("the journal stopped at the migration:\n%s", strings.Join(after, "\n"))
	}
}
