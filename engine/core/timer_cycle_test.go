package core_test

import (
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// cycleEngine runs a process with one timer cycle, on a clock that starts on 31 January 2027 at 06:00 UTC.
type cycleEngine struct {
	t     *testing.T
	store *state.Memory
	now   int64

	timer    record.Timer // the last one that was created
	fired    []string     // the due dates
	incident int64        // the open one
	deployed int64        // the key of the last definition
}

func timeCycle(cycle string) string {
	return `<timerEventDefinition><timeCycle>` + cycle + `</timeCycle></timerEventDefinition>`
}

func newCycleEngine(t *testing.T, elements string) *cycleEngine {
	e := &cycleEngine{t: t, store: state.NewMemory(), now: time.Date(2027, 1, 31, 6, 0, 0, 0, time.UTC).UnixMilli()}
	e.deploy(elements)
	return e
}

func (e *cycleEngine) deploy(elements string) {
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0">
		<process id="p" isExecutable="true">` + elements + `</process></definitions>`
	e.do(-1, record.DeploymentCreate, &record.Deployment{
		Resources: []record.DeploymentResource{{ResourceName: "m.bpmn", Resource: []byte(model)}}, TenantID: record.DefaultTenant,
	})
}

func (e *cycleEngine) do(key int64, intent record.Intent, value record.Value) {
	e.decide(core.Command{RequestID: 1, Record: record.NewCommand(key, intent, value)})
}

// decide uses a new core each time, so that a cycle depends only on what is stored.
func (e *cycleEngine) decide(commands ...core.Command) {
	out := core.New(1, 1, e.store, core.Limits{}).Decide(core.Input{Now: e.now, Commands: commands})
	if out.Batch == nil {
		return
	}
	e.store.Apply(out.Batch.AppliedRows())
	for _, r := range out.Batch.Records {
		timer, isTimer := r.Value.(*record.Timer)
		switch {
		case r.IsRejection():
			e.t.Fatal(r.RejectionReason)
		case r.ValueType == record.ProcessValue && r.Intent == record.ProcessCreated:
			e.deployed = r.Key
		case isTimer && r.Intent == record.TimerCreated:
			e.timer = *timer
		case isTimer && r.Intent == record.TimerTriggered:
			e.fired = append(e.fired, time.UnixMilli(timer.DueDate).UTC().Format("01-02 15:04"))
		case r.ValueType == record.IncidentValue && r.Intent == record.IncidentCreated:
			e.incident = r.Key
		case r.ValueType == record.IncidentValue && r.Intent == record.IncidentResolved:
			e.incident = 0
		}
	}
}

// fire lets the timer fire up to n times. Each firing is late, but less so than the one before.
func (e *cycleEngine) fire(n int64) {
	for ; n > 0 && e.incident == 0; n-- {
		e.now = max(e.now, e.timer.DueDate+n*1234)
		e.decide()
	}
}

func TestACycleFiresOncePerPeriod(t *testing.T) {
	const payday = `={day: date and time(date(today().year, today().month, 10), time("20:00:00Z")),
		next: if day > now() then day else day + duration("P1M"), wait: cycle(next - now())}.wait`
	for _, c := range []struct {
		name, cycle string
		want        []string
		incident    bool
	}{
		{"the time until payday", payday, []string{"02-10 20:00", "03-10 20:00", "04-10 20:00"}, false},
		{"the time until one date", `=cycle(date and time("2027-02-10T20:00:00Z") - now())`, []string{"02-10 20:00"}, true},
		{"an expression that stops working", `=if today().month = 1 then "R/P1D" else null`, []string{"02-01 06:00"}, true},
		{"a computed constant", `=cycle(duration("PT59S"))`, []string{"01-31 06:00", "01-31 06:01", "01-31 06:02"}, false},
		{"monthly from a start", "R/2027-01-31T08:00:00Z/P1M", []string{"01-31 08:00", "02-28 08:00", "03-31 08:00"}, false},
		{"monthly from now", "R/P1M", []string{"02-28 06:00", "03-31 06:00", "04-30 06:00"}, false},
		{"monthly on the 28th", "R/2027-02-28T08:00:00Z/P1M", []string{"02-28 08:00", "03-28 08:00", "04-28 08:00"}, false},
		{"monthly with an offset", "R/2027-03-01T00:00:00+03:00/P1M", []string{"02-28 21:00", "03-31 21:00", "04-30 21:00"}, false},
		{"cron", "0 0 8 L * *", []string{"01-31 08:00", "02-28 08:00", "03-31 08:00"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newCycleEngine(t, `<startEvent id="s">`+timeCycle(c.cycle)+`</startEvent>`)
			e.fire(3)
			if !slices.Equal(e.fired, c.want) || (e.incident != 0) != c.incident {
				t.Errorf("fired at %q with the incident %d, want %q", e.fired, e.incident, c.want)
			}
			if e.deploy(`<startEvent id="s"/>`); e.incident != 0 {
				t.Error("the incident remains after a new version")
			}
		})
	}
}

func TestASuspendedCycleResumesWithItsRemainingRepetitions(t *testing.T) {
	e := newCycleEngine(t, `<startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="t"/>
		<serviceTask id="t"><extensionElements>`+payTask+`</extensionElements></serviceTask>
		<boundaryEvent id="remind" attachedToRef="t" cancelActivity="false">`+timeCycle("=reminders")+`</boundaryEvent>`)
	const hourly = `{"reminders":"R3/PT1H"}`
	e.do(-1, record.ProcessInstanceCreationCreate, creation(t, "p", hourly))
	set := func(variables string) {
		instance := e.timer.ProcessInstanceKey
		e.do(instance, record.VariableDocumentUpdate, &record.VariableDocument{ScopeKey: instance, Variables: variablesOf(t, variables)})
	}
	set(`{"reminders":null}`)
	e.fire(1)
	first := e.incident
	if e.do(first, record.IncidentResolve, &record.Incident{}); e.incident <= first {
		t.Fatal("the cycle is still invalid, but has no new incident")
	}
	set(hourly)
	e.do(e.incident, record.IncidentResolve, &record.Incident{})
	e.fire(5)
	if want := []string{"01-31 07:00", "01-31 08:00", "01-31 09:00"}; !slices.Equal(e.fired, want) || e.incident != 0 {
		t.Errorf("fired at %q with the incident %d, want %q", e.fired, e.incident, want)
	}
}

func timerStart(definition string) string {
	return `<startEvent id="s">` + definition + `</startEvent>`
}

// jumpTo sets the clock to noon of a day, without firing any timer.
func (e *cycleEngine) jumpTo(month time.Month, day int) {
	e.now = time.Date(2027, month, day, 12, 0, 0, 0, time.UTC).UnixMilli()
}

func (e *cycleEngine) deleteLatest() {
	e.do(-1, record.ResourceDeletionDelete, &record.ResourceDeletion{ResourceKey: e.deployed})
}

func TestAStartTimerKeepsItsDates(t *testing.T) {
	monthly, twice := timeCycle("R/2027-01-31T08:00:00Z/P1M"), timeCycle("R2/2027-01-31T08:00:00Z/P1M")
	const date = `<timerEventDefinition><timeDate>2027-01-31T08:00:00Z</timeDate></timerEventDefinition>`
	outage := func(e *cycleEngine, _ string) { e.jumpTo(time.May, 3) }
	redeploy := func(e *cycleEngine, timer string) { e.deploy(timerStart(timer) + `<task id="new"/>`) }
	rollBack := func(e *cycleEngine, timer string) {
		redeploy(e, timer)
		e.deleteLatest()
	}
	reinstate := func(e *cycleEngine, _ string) { rollBack(e, "") }
	reschedule := func(e *cycleEngine, _ string) { redeploy(e, timeCycle("R/2027-02-25T08:00:00Z/P1M")) }
	for _, c := range []struct {
		name, timer string
		event       func(e *cycleEngine, timer string) // it follows the first firing
		want        []string                           // the later firings
	}{
		{"an outage", monthly, outage, []string{"02-28 08:00", "05-31 08:00"}},
		{"an outage of a daily cycle", timeCycle("R/P1D"), outage, []string{"02-02 06:00", "05-04 06:00"}},
		{"an outage of an hourly cycle", timeCycle("R/2027-01-31T08:30:00Z/PT1H"), outage, []string{"01-31 09:30", "05-03 12:30"}},
		{"a new version", monthly, redeploy, []string{"02-28 08:00", "03-31 08:00"}},
		{"a new version of a finite cycle", twice, redeploy, []string{"02-28 08:00"}},
		{"a new version with another cycle", monthly, reschedule, []string{"02-25 08:00", "03-25 08:00"}},
		{"a deleted version", monthly, rollBack, []string{"02-28 08:00", "03-31 08:00"}},
		{"a deleted version without the cycle", monthly, reinstate, []string{"02-28 08:00", "03-31 08:00"}},
		{"a deleted version without the finite cycle", twice, reinstate, []string{"02-28 08:00"}},
		{"a deleted version without the date", date, reinstate, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newCycleEngine(t, timerStart(c.timer))
			e.fire(1)
			c.event(e, c.timer)
			e.fire(2)
			if !slices.Equal(e.fired[1:], c.want) || e.incident != 0 {
				t.Errorf("fired again at %q with the incident %d, want %q", e.fired[1:], e.incident, c.want)
			}
		})
	}
}

func TestASuspendedStartCycleResumesOnItsDates(t *testing.T) {
	for _, c := range []struct {
		name    string
		suspend func(*cycleEngine)
	}{
		{"by a firing", func(e *cycleEngine) { e.fire(1) }},
		{"by the deletion of a later version", func(e *cycleEngine) {
			e.deploy(timerStart(""))
			e.jumpTo(time.February, 2)
			e.deleteLatest()
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newCycleEngine(t, timerStart(timeCycle(`=if today().month = 2 then null else "R/2027-02-10T08:00:00Z/P1M"`)))
			if c.suspend(e); e.incident == 0 {
				t.Fatal("the cycle has stopped without an incident")
			}
			e.jumpTo(time.March, 3)
			e.fired = nil
			e.do(e.incident, record.IncidentResolve, &record.Incident{})
			e.fire(2)
			if want := []string{"03-10 08:00", "04-10 08:00"}; !slices.Equal(e.fired, want) {
				t.Errorf("fired at %q, want %q", e.fired, want)
			}
		})
	}
}
