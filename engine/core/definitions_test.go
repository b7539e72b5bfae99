package core_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

func deletion(key int64) *record.ResourceDeletion {
	return &record.ResourceDeletion{ResourceKey: key, TenantID: record.DefaultTenant}
}

func migrateCommand(r coretest.Request, c *coretest.Migrate) record.Record {
	v := &record.ProcessInstanceMigration{ProcessInstanceKey: r.Key, TargetProcessDefinitionKey: r.Keys[c.Process]}
	for _, m := range c.Mappings {
		v.MappingInstructions = append(v.MappingInstructions, record.MappingInstruction{SourceElementID: m[0], TargetElementID: m[1]})
	}
	return record.NewCommand(r.Key, record.ProcessInstanceMigrationMigrate, v)
}

func startCommand(c *coretest.Start) (record.Record, error) {
	command, err := createCommand(&coretest.Create{Process: c.Process, Variables: c.Variables})
	v := command.Value.(*record.ProcessInstanceCreation)
	for _, id := range c.At {
		v.StartInstructions = append(v.StartInstructions, record.StartInstruction{ElementID: id})
	}
	for _, id := range c.Until {
		v.RuntimeInstructions = append(v.RuntimeInstructions, record.CreationInstruction{Type: record.TerminateProcessInstance, AfterElementID: id})
	}
	return command, err
}

// play deploys a model and runs scenario steps, separated by semicolons. It returns the runner and the rows after the deployment.
func play(t *testing.T, b *backend, model, steps string) (*coretest.Runner, map[string]string) {
	t.Helper()
	r, err := coretest.NewRunner(b, filepath.Join(testdata, "models"))
	if err != nil {
		t.Fatal(err)
	}
	more(t, r, "deploy "+model)
	deployed := rows(b.store)
	more(t, r, steps)
	return r, deployed
}

// more runs further steps and returns the answer to the last one.
func more(t *testing.T, r *coretest.Runner, steps string) string {
	t.Helper()
	script, err := coretest.ParseScript(t.Name(), "scenario s\n"+strings.ReplaceAll(steps, ";", "\n"))
	if err == nil {
		_, err = r.Run(script.Scenarios[0], false)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r.Section("answer")[0]
}

func TestRuntimeInstructions(t *testing.T) {
	const key, items = ` {"key":"k"}`, ` {"items":[1,2]}`
	for name, c := range map[string]struct{ steps, end, never string }{
		"after completion":       {"start steps until first" + key + "; complete first", "terminated", "sub#"},
		"in a sub-process":       {"start steps at inner at first until inner" + key + "; complete inner", "terminated", "inner2#"},
		"after termination":      {"start steps at sub until sub" + key + "; advance 90m", "terminated", "sub_timer#"},
		"in a terminating scope": {"start steps at inner until inner" + key + "; advance 90m", "terminated", "last#"},
		"after all iterations":   {"start mixed at loop until loop" + items + "; complete looped; complete looped", "terminated", "after#"},
		"after a gateway":        {"start mixed until g" + key + "; advance 2h", "terminated", "g_timer#"},
		"after the last element": {"start steps at last until last; complete last", "completed", "first#"},
		"by a modification":      {"start steps until first" + key + "; modify steps activate last terminate first", "terminated", "sub#"},
		"element never reached":  {"start steps at last until first; complete last", "completed", "first#"},
		"instance is canceled":   {"start steps until first; cancel steps", "terminated", "sub#"},
	} {
		t.Run(name, func(t *testing.T) {
			b := &backend{checked: true}
			r, deployed := play(t, b, "instructions.bpmn", c.steps)
			elements := r.Section("elements")
			if !strings.HasSuffix(elements[0], c.end) || strings.Contains(strings.Join(elements, "\n"), c.never) {
				t.Errorf("want the instance %s without %s:\n%s", c.end, c.never, strings.Join(elements, "\n"))
			}
			(&engine{t, b}).ended(deployed)
		})
	}
	r, _ := play(t, &backend{}, "instructions.bpmn", "start steps until nowhere")
	if got := r.Section("answer")[0]; !strings.Contains(got, "no element found with id 'nowhere'") {
		t.Error(got)
	}
}

// Zeebe accepts the first of these plans and leaves a join that never completes.
func TestMigrationRejectsPlansThatBreakAJoin(t *testing.T) {
	r, _ := play(t, &backend{checked: true}, "migration_joins.bpmn", "create wide; complete a3; complete b3")
	for flow, want := range map[string]string{"a3_join3": "several taken sequence flows", "fork3_b3": "does not lead to gateway"} {
		if got := more(t, r, "migrate wide to wide c3=c3 join3=join3 a3_join3=a3_join3 b3_join3="+flow); !strings.Contains(got, want) {
			t.Errorf("%s: %s", flow, got)
		}
	}
}

func TestMigrationIsRejectedWhileCommandsAreDeferred(t *testing.T) {
	b := &backend{limits: core.Limits{MaxRecords: 1}}
	r, _ := play(t, b, "migration_tasks.bpmn", "create nested; activate work")
	b.hasty = true
	if got := more(t, r, "complete d; migrate nested to nested sub=sub d=d send=send"); !strings.Contains(got, "a concurrent command") {
		t.Error(got)
	}
}

func TestMigratedJobKeepsItsHeaders(t *testing.T) {
	for steps, want := range map[string]string{
		"create old; migrate old to new a=b":             `{"from":"old"}`,
		"create new; complete b; migrate new to new c=b": `{}`,
	} {
		b := &backend{checked: true}
		play(t, b, "migration_tasks.bpmn", steps)
		batch := (&engine{t, b}).send(-1, record.JobBatchActivate, &record.JobBatch{Type: "work", Worker: "w", Timeout: 1, MaxJobsToActivate: 1})
		job := batch.Value.(*record.JobBatch).Jobs[0]
		if got := string(job.CustomHeaders.AppendJSON(nil)); got != want || job.ElementID != "b" {
			t.Errorf("%s: %s at %s, want %s at b", steps, got, job.ElementID, want)
		}
	}
}

func TestDeletionReachesEveryPartition(t *testing.T) {
	c := newCluster(t, 2, "deletion_v1.bpmn")
	d := c.deployAll("deletion_v2.bpmn", modelText(t, "deletion_v2.bpmn"), "a.dmn", modelText(t, "fees.dmn"), "a.form", modelText(t, "review.form"))
	process := d.ProcessesMetadata[0].ProcessDefinitionKey
	instance := c.create(2, "starts", "{}")
	if got := c.answered(2, record.ResourceDeletionDelete, deletion(process)); got != "INVALID_STATE" {
		t.Errorf("the dry run at the instance's partition: %s", got)
	}
	for _, key := range []int64{process, d.DecisionRequirementsMetadata[0].DecisionRequirementsKey, d.FormMetadata[0].FormKey} {
		c.must(1, -1, record.ResourceDeletionDelete, deletion(key))
	}
	c.add()
	c.must(1, -1, record.RoutingUpdate, &record.Routing{Partitions: 3})
	for partition := int32(1); partition <= 3; partition++ {
		latest := state.NewView(c.member(partition).store, state.NewDefinitions()).LatestDefinition(record.DefaultTenant, "starts")
		if known := c.member(partition).core.Definitions(); !slices.Equal(known, []int64{latest.Key}) || latest.Version != 1 {
			t.Errorf("partition %d has %v, and version %d is the latest", partition, known, latest.Version)
		}
	}
	// The instance stands for one that started between the dry run and the deletion.
	jobs := c.must(2, -1, record.JobBatchActivate, &record.JobBatch{Type: "work", Worker: "w", Timeout: 1000, MaxJobsToActivate: 1})
	c.must(2, jobs.Value.(*record.JobBatch).JobKeys[0], record.JobComplete, &record.Job{})
	if c.member(2).core.Lookup(core.LookupRequest{ProcessInstanceKey: instance}).Found {
		t.Error("the instance of the deleted definition did not complete")
	}
}

func TestAddedPartitionKeepsTheFirstReleasesSemantics(t *testing.T) {
	c := newCluster(t, 1)
	key := c.deploy("a.bpmn", modelText(t, "service_task.bpmn")).ProcessesMetadata[0].ProcessDefinitionKey
	store := c.member(1).store
	for k, value := range rows(store) {
		if strings.Contains(value, "bpmn:definitions") { // the first release wrote the row without its last byte
			store.Apply([]record.Row{{Op: record.RowPut, Key: []byte(k), Value: []byte(value[:len(value)-1])}})
		}
	}
	current := c.deploy("b.bpmn", modelText(t, "message_catch.bpmn")).ProcessesMetadata[0].ProcessDefinitionKey
	c.add()
	c.must(1, -1, record.RoutingUpdate, &record.Routing{Partitions: 2})
	view := state.NewView(c.member(2).store, state.NewDefinitions())
	if !view.Definition(key).OfFirstRelease || view.Definition(current).OfFirstRelease {
		t.Errorf("of the first release: the old definition %t, the new one %t",
			view.Definition(key).OfFirstRelease, view.Definition(current).OfFirstRelease)
	}
}

// Zeebe deletes the subscription instead.
func TestMigrationDoesNotDropACompensation(t *testing.T) {
	r, _ := play(t, &backend{checked: true}, "migration_events.bpmn", "create saga; complete hold1")
	for _, plan := range []string{"saga2 book1=book2", "saga2 book1=book2 held1=undo2", "plain book1=c"} {
		if got := more(t, r, "migrate saga to "+plan); !strings.Contains(got, "can still be compensated") {
			t.Errorf("%s: %s", plan, got)
		}
	}
}

func TestMigrationAmidListeners(t *testing.T) {
	b := &backend{checked: true}
	r, deployed := play(t, b, "migration_user_tasks.bpmn", "create heard; complete e; complete e")
	if got := more(t, r, "migrate heard to unheard e=g"); !strings.Contains(got, "is running its listeners") {
		t.Error(got)
	}
	if got := more(t, r, "migrate heard to timed e=h"); got != "ok" {
		t.Error(got)
	}
	more(t, r, "complete e")
	(&engine{t, b}).ended(deployed) // without a timer for the target's boundary event
}

func TestADecisionKeyDeletesOnlyAResourceWithNoOtherDecision(t *testing.T) {
	decision := func(id string) string {
		return `<decision id="` + id + `" name="d"><literalExpression><text>1</text></literalExpression></decision>`
	}
	for want, decisions := range map[string]string{"DELETED": decision("a"), "INVALID_STATE": decision("a") + decision("b")} {
		c := newCluster(t, 2)
		d := c.deployAll("a.dmn", `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="r" name="r" namespace="n">`+
			decisions+`</definitions>`)
		key := d.DecisionsMetadata[0].DecisionKey
		got := c.answered(1, record.ResourceDeletionDelete, deletion(key))
		if known := c.member(2).core.Knows(key); got != want || known == (want == "DELETED") {
			t.Errorf("got %s, want %s; partition 2 knows the decision: %v", got, want, known)
		}
	}
}
