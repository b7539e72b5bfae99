package core_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/internal/storage"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// loopEngine runs one instance of the process p on the real storage. It keeps only a summary of the records.
type loopEngine struct {
	t     testing.TB
	core  *core.Core
	store *storage.Store
	index uint64

	root, body int64
	logBytes   int
	completed  bool
	incidents  []string
	results    map[int64]string // the last exported value of the variable results, by scope
}

func newLoopEngine(t testing.TB, processes string) *loopEngine {
	t.Helper()
	store, err := storage.Open(t.TempDir(), storage.Options{Ordered: state.Ordered})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	e := &loopEngine{t: t, core: core.New(1, 1, store, core.Limits{}), store: store, results: map[int64]string{}}
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0">` +
		processes + `</definitions>`
	e.do(-1, record.DeploymentCreate, &record.Deployment{
		Resources: []record.DeploymentResource{{ResourceName: "m.bpmn", Resource: []byte(model)}}, TenantID: record.DefaultTenant,
	})
	return e
}

// do runs a command and all that follows from it, and returns the response.
func (e *loopEngine) do(key int64, intent record.Intent, value record.Value) record.Record {
	e.t.Helper()
	out := e.decide(core.Command{RequestID: 1, Record: record.NewCommand(key, intent, value)})
	for e.decide().Batch != nil {
	}
	response := out.Responses[0].Record
	if response.IsRejection() {
		e.t.Fatal(response.RejectionReason)
	}
	return response
}

func (e *loopEngine) decide(commands ...core.Command) core.Output {
	out := e.core.Decide(core.Input{Now: start, Commands: commands})
	if out.Batch == nil {
		return out
	}
	e.logBytes += len(out.Batch.Append(nil))
	e.index++
	e.store.Apply(e.index, out.Batch.AppliedRows())
	e.core.Committed(out.Batch)
	for _, r := range out.Batch.Records {
		switch v := r.Value.(type) {
		case *record.Incident:
			e.incidents = append(e.incidents, v.ErrorMessage)
		case *record.ProcessInstance:
			if v.BpmnElementType == "MULTI_INSTANCE_BODY" {
				e.body = r.Key
			}
			e.completed = e.completed || r.Key == e.root && r.Intent == record.ElementCompleted
		case *record.ProcessInstanceCreation:
			e.root = v.ProcessInstanceKey
		case *record.Variables:
			if results, ok := v.Document.Get("results"); ok {
				e.results[v.ScopeKey] = string(results.Value)
			}
		}
	}
	return out
}

func (e *loopEngine) document(text string) record.Document {
	doc, err := record.ParseDocument([]byte(text))
	if err != nil {
		e.t.Fatal(err)
	}
	return doc
}

// start creates the instance with the items 1 to n.
func (e *loopEngine) start(n int) {
	variables := e.document(`{"items":` + list(n, func(i int) string { return fmt.Sprint(i) }) + `}`)
	e.do(-1, record.ProcessInstanceCreationCreate, &record.ProcessInstanceCreation{
		BpmnProcessID: "p", Version: -1, Variables: variables, TenantID: record.DefaultTenant,
	})
}

// work completes at most n jobs with the variables that result returns.
func (e *loopEngine) work(n int, fetch []string, result func(item int, seen record.Document) string) {
	for n > 0 {
		batch := e.do(-1, record.JobBatchActivate, &record.JobBatch{
			Type: "pay", Worker: "w", Timeout: 1000, MaxJobsToActivate: int32(min(n, 32)), FetchVariables: fetch,
		}).Value.(*record.JobBatch)
		if len(batch.JobKeys) == 0 {
			return
		}
		for i, key := range batch.JobKeys {
			var seen struct{ Item int }
			if err := json.Unmarshal(batch.Jobs[i].Variables.AppendJSONOf(nil, []string{"item"}), &seen); err != nil {
				e.t.Fatal(err)
			}
			e.do(key, record.JobComplete, &record.Job{Variables: e.document(result(seen.Item, batch.Jobs[i].Variables))})
		}
		n -= len(batch.JobKeys)
	}
}

// pay completes at most n jobs with a receipt, as a worker that fetches only its item.
func (e *loopEngine) pay(n int) {
	e.work(n, []string{"item"}, func(item int, _ record.Document) string { return `{"r":` + receipt(item) + `}` })
}

// wantResults checks that the instance has completed with these results and has left no row behind.
func (e *loopEngine) wantResults(want string) {
	e.t.Helper()
	if !e.completed || len(e.incidents) > 0 {
		e.t.Fatalf("completed: %v; %d incidents: %q", e.completed, len(e.incidents), e.incidents[:min(1, len(e.incidents))])
	}
	for scope, key := range map[string]int64{"process": e.root, "body": e.body} {
		if got := e.results[key]; got != want {
			e.t.Errorf("the results of the %s have %d bytes, want %d: %.300s", scope, len(got), len(want), got)
		}
	}
	e.wantNoRows()
}

func (e *loopEngine) wantNoRows() {
	e.t.Helper()
	frozen, err := e.store.Freeze()
	if err != nil {
		e.t.Fatal(err)
	}
	defer frozen.Close()
	err = frozen.Visit(func(key, _ []byte) bool {
		if !state.Lasting(key[0]) {
			e.t.Errorf("the row %x is left", key)
		}
		return state.Lasting(key[0])
	})
	if err != nil {
		e.t.Fatal(err)
	}
}

// list is a JSON list of the items 1 to n.
func list(n int, item func(i int) string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = item(i + 1)
	}
	return "[" + strings.Join(items, ",") + "]"
}

// receipt has 90 bytes, among them those that structure a list.
func receipt(item int) string { return fmt.Sprintf(`{"id":"%061d","of":["a\"],{",{}]}`, item) }

// receipts is the output collection of n items when the first few are paid.
func receipts(n, paid int) string {
	return list(n, func(i int) string {
		if i > paid {
			return "null"
		}
		return receipt(i)
	})
}

const (
	collects   = `outputCollection="results" outputElement="=r"`
	payTask    = `<z:taskDefinition type="pay"/>`
	doubleTask = `<z:script expression="=item * 2" resultVariable="r"/>`
)

func doubled(i int) string { return fmt.Sprint(2 * i) }

// itemLoop is the process p with one multi-instance activity over items.
type itemLoop struct {
	kind, extension, output, condition, beside string
	sequential                                 bool
}

func (m itemLoop) String() string {
	if m.condition != "" {
		m.condition = `<completionCondition>` + m.condition + `</completionCondition>`
	}
	return fmt.Sprintf(`<process id="p" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="each"/>
		<%[1]s id="each"><extensionElements>%s</extensionElements><multiInstanceLoopCharacteristics isSequential="%v"><extensionElements>
		<z:loopCharacteristics inputCollection="=items" inputElement="item" %s/></extensionElements>%s
		</multiInstanceLoopCharacteristics></%[1]s>%[6]s</process>`, m.kind, m.extension, m.sequential, m.output, m.condition, m.beside)
}

var payLoop = itemLoop{kind: "serviceTask", extension: payTask, output: collects}

// loopKinds are the loops whose cost must be linear in their items. item gives the expected output, if one is collected.
var loopKinds = []struct {
	name  string
	model itemLoop
	item  func(int) string
}{
	{"parallel jobs", payLoop, receipt},
	{"sequential jobs", itemLoop{kind: "serviceTask", extension: payTask, output: collects, sequential: true}, receipt},
	{"scripts that collect", itemLoop{kind: "scriptTask", extension: doubleTask, output: collects}, doubled},
	{"scripts that write to the process", itemLoop{kind: "scriptTask", extension: doubleTask}, nil},
}

func runLoop(t testing.TB, model itemLoop, n int) *loopEngine {
	e := newLoopEngine(t, model.String())
	e.start(n)
	e.pay(n)
	return e
}

func (e *loopEngine) wantItems(n int, item func(int) string) {
	e.t.Helper()
	if item == nil {
		e.wantResults("")
		return
	}
	e.wantResults(list(n, item))
}

func TestALoopWritesInProportionToItsItems(t *testing.T) {
	for _, kind := range loopKinds {
		t.Run(kind.name, func(t *testing.T) {
			small, large := runLoop(t, kind.model, 400), runLoop(t, kind.model, 4_000)
			small.wantItems(400, kind.item)
			large.wantItems(4_000, kind.item)
			if large.logBytes > 12*small.logBytes {
				t.Errorf("400 items write %d bytes to the log, and 4,000 write %d", small.logBytes, large.logBytes)
			}
		})
	}
}

func TestIterationsSeeEveryEarlierOutputOfALargeLoop(t *testing.T) {
	model := payLoop
	model.sequential, model.condition = true, `=count(results[item != null]) = 150`
	e := newLoopEngine(t, model.String())
	e.start(200)
	e.work(200, nil, func(item int, seen record.Document) string {
		if results, _ := seen.Get("results"); string(results.Value) != receipts(200, item-1) {
			t.Fatalf("iteration %d sees %s", item, results.Value)
		}
		return `{"r":` + receipt(item) + `}`
	})
	e.wantResults(receipts(200, 150))
}

func TestAConditionalEventSeesEachOutputOfALargeLoop(t *testing.T) {
	model := payLoop
	model.beside = `<boundaryEvent id="enough" attachedToRef="each"><conditionalEventDefinition>
		<condition>=results[150] != null</condition></conditionalEventDefinition></boundaryEvent>`
	e := newLoopEngine(t, model.String())
	e.start(200)
	e.pay(150)
	if got := e.results[e.body]; !e.completed || got != receipts(200, 150) {
		t.Errorf("completed: %v; the terminated body has exported %d receipts", e.completed, strings.Count(got, "id"))
	}
	e.wantNoRows()
}

func TestALargeOutputCollectionCanBeReplaced(t *testing.T) {
	e := newLoopEngine(t, payLoop.String())
	e.start(200)
	e.pay(150)
	replaced := e.document(`{"results":` + list(200, func(int) string { return receipt(0) }) + `}`)
	e.do(e.body, record.VariableDocumentUpdate, &record.VariableDocument{ScopeKey: e.body, Local: true, Variables: replaced})
	e.pay(50)
	e.wantResults(list(200, func(i int) string {
		if i <= 150 {
			return receipt(0)
		}
		return receipt(i)
	}))
}

func TestStaleCopiesOfTheOutputCollectionLoseNoResult(t *testing.T) {
	const payout = `<process id="payout" isExecutable="true"><startEvent id="ps"/><sequenceFlow id="pf" sourceRef="ps" targetRef="pay"/>
		<serviceTask id="pay"><extensionElements>` + payTask + `</extensionElements></serviceTask></process>`
	calls := itemLoop{
		kind: "callActivity", extension: `<z:calledElement processId="payout" propagateAllChildVariables="true"/>`, output: collects,
	}
	for name, model := range map[string]string{"called processes": calls.String() + payout, "workers that return all": payLoop.String()} {
		t.Run(name, func(t *testing.T) {
			e := newLoopEngine(t, model)
			e.start(3)
			e.work(3, nil, func(item int, seen record.Document) string {
				return strings.Replace(seen.String(), `"r":null`, `"r":`+doubled(item), 1)
			})
			e.wantResults("[2,4,6]")
		})
	}
}

func TestNumberOfInstancesCountsAllItems(t *testing.T) {
	for _, sequential := range []bool{false, true} {
		model := itemLoop{kind: "scriptTask", extension: doubleTask, output: collects, sequential: sequential}
		model.condition = "=numberOfCompletedInstances = numberOfInstances"
		runLoop(t, model, 3).wantResults("[2,4,6]")
	}
}

func TestALoopBeyondItsLimitsRaisesOneIncident(t *testing.T) {
	e := runLoop(t, payLoop, 500_001)
	if len(e.incidents) != 1 || !strings.Contains(e.incidents[0], "at most 500000 items") {
		t.Errorf("too many items: %q", e.incidents)
	}
	model := payLoop
	model.sequential = true
	e = newLoopEngine(t, model.String())
	e.start(20)
	e.work(20, []string{"item"}, func(int, record.Document) string { return `{"r":"` + strings.Repeat("x", 3<<20) + `"}` })
	if len(e.incidents) != 1 || !strings.Contains(e.incidents[0], "output collection to have at most 16777216 bytes") {
		t.Errorf("too large an output: %q", e.incidents)
	}
}
