package scenario

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
)

// Report is the result of a run.
type Report struct {
	Cases    []Result   `json:"cases"`
	Coverage []Coverage `json:"coverage"`
	// Warnings are about screening hooks that are untested, or that allow a payment when a step fails.
	Warnings []string `json:"warnings,omitempty"`
}

// Result is that of one case. It has passed if it has no problems.
type Result struct {
	File string `json:"file"`
	Name string `json:"name"`
	// DefaultFlow is the flow that has run, if the case names none.
	DefaultFlow string   `json:"defaultFlow,omitempty"`
	Problems    []string `json:"problems,omitempty"`
	Warnings    []string `json:"warnings,omitempty"`
	// Nulls are the causes of the nulls in the author's expressions.
	Nulls    []string      `json:"nulls,omitempty"`
	Duration time.Duration `json:"nanoseconds"`
	// Outcome is nil unless the case has settings, and has passed.
	Outcome *Outcome `json:"outcome,omitempty"`
}

// Outcome is how a case has ended, whatever it expects.
type Outcome struct {
	// Payments has the states of the case's own payments and refunds, and Started has "NAME STATE" for each that a flow has started.
	Payments []string `json:"payments"`
	Started  []string `json:"started"`
	// Balances and Held are by TENANT/ACCOUNT.
	Balances map[string]string `json:"balances"`
	Held     map[string]string `json:"held"`
}

// Coverage says which sequence flows of a process no case has taken.
type Coverage struct {
	Process string   `json:"process"`
	Paths   int      `json:"paths"`
	Missed  []string `json:"missed"` // as "source -> target"
}

// Failed counts the cases with problems.
func (r *Report) Failed() (n int) {
	for _, c := range r.Cases {
		if len(c.Problems) > 0 {
			n++
		}
	}
	return n
}

// suite is what the cases share.
type suite struct {
	wire      Wiring
	processes map[string]*bpmn.Process
	// own are the ids of the author's processes, and formulas is the index of [formulasOf].
	own      []string
	formulas map[string]map[string][]string
	taken    map[*bpmn.SequenceFlow]bool
	// startTimers are those that the deployment has scheduled, by the id of their process.
	startTimers map[string][]*state.Timer
	// ledgerClock is that of the current case.
	ledgerClock func() time.Time
}

func stoppedClock() time.Time { return start }

// Run deploys the models and runs every case on a copy of that state. It reports the coverage of the processes in covered. An error
// means that the cases could not be run.
func Run(ctx context.Context, wire Wiring, models []sdk.Resource, covered []string, files []*File) (_ *Report, err error) {
	s := &suite{wire: wire, ledgerClock: stoppedClock, processes: map[string]*bpmn.Process{}, taken: map[*bpmn.SequenceFlow]bool{}}
	deployed, err := s.deploy(models)
	if err != nil {
		return nil, fmt.Errorf("the models cannot be deployed: %w", err)
	}
	s.own, s.formulas = covered, formulasOf(s.processes)
	dir, err := os.MkdirTemp("", "payhub-flow-test-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	shared, err := ledger.Open(ctx, ledger.Options{Path: filepath.Join(dir, "ledger.db"), Now: func() time.Time { return s.ledgerClock() }})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, shared.Close()) }()
	report, runs := &Report{}, 0
	play := func(c *testCase) (Result, screenings) {
		runs++
		return s.runCase(ctx, c, books{shared, runs, c.Setup.Tenants}, deployed)
	}
	trial := screeningTrial{tested: map[string]bool{}, rerun: func(c *testCase) screenings {
		taken := maps.Clone(s.taken) // Only the author's cases count for the coverage.
		_, shown := play(c)
		s.taken = taken
		return shown
	}}
	for _, file := range files {
		for i := range file.cases {
			c := &file.cases[i]
			result, shown := play(c)
			if len(result.Problems) == 0 {
				trial.add(c, shown)
			}
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			result.File = file.name
			report.Cases = append(report.Cases, result)
		}
	}
	for _, id := range slices.Sorted(slices.Values(covered)) {
		report.Coverage = append(report.Coverage, s.coverage(id))
	}
	report.Warnings = trial.warnings()
	return report, nil
}

func (s *suite) runCase(ctx context.Context, c *testCase, b books, deployed []record.Row) (Result, screenings) {
	began := time.Now()
	r := &run{
		testCase: c, suite: s, books: b,
		incidents: map[int64]string{}, used: map[string]int{}, visited: map[string]bool{}, changedSteps: map[string]bool{},
		screenings: newScreenings(),
	}
	r.places = &places{run: r, decided: map[string]rail.Result{}}
	r.places.paymentOf = r.places.inProgress
	var limits core.Limits
	// A case has no operations store, in which a hub finds the instances that have left the engine.
	if c.settings != nil || c.Setup.Payment.Amount == "" {
		limits.IdempotencyRetention = lease.Milliseconds()
	}
	r.engine = newEngine(s.withTimersOf(r.flow(), deployed), limits, r.observe)
	r.engine.core.ObserveWarnings(r.observeWarning)
	s.ledgerClock = stoppedClock
	if c.settings != nil { // A hub takes a receipt that is much older than its payment for that of another one.
		s.ledgerClock = r.engine.clock
	}
	result := Result{Name: c.Name}
	disconnect, err := r.connect()
	if err != nil {
		result.Problems = []string{err.Error()}
		return result, r.screenings
	}
	defer disconnect()
	result.Problems = r.play(ctx)
	if r.Setup.Flow == "" && len(r.orders) > 0 {
		first, _ := r.read(ctx, r.orders[0]) // One that cannot be read has no flow to name.
		result.DefaultFlow = first.view.ProcessID
	}
	allowed, forbidden := r.reportNulls()
	result.Nulls, result.Problems = allowed, append(result.Problems, forbidden...)
	r.warnOfIgnoredSettings()
	if c.settings != nil && len(result.Problems) == 0 {
		result.Outcome = r.outcome(ctx)
	}
	result.Warnings, result.Duration = append(r.warnings(), r.warned...), time.Since(began)
	return result, r.screenings
}

// deploy returns the state of an engine that has the models.
func (s *suite) deploy(models []sdk.Resource) (rows []record.Row, err error) {
	deployment := &record.Deployment{TenantID: record.DefaultTenant}
	for _, m := range models {
		deployment.Resources = append(deployment.Resources, record.DeploymentResource{ResourceName: m.Name, Resource: m.Content})
		if read, err := bpmn.Read(m.Name, m.Content); err == nil { // the deployment reports an invalid model
			for _, p := range read.Processes {
				s.processes[p.ID] = p
			}
		}
	}
	e := newEngine(nil, core.Limits{}, func(b *record.Batch) { rows = append(rows, b.Rows...) })
	response, err := e.send(-1, record.DeploymentCreate, deployment)
	if err != nil {
		return nil, err
	}
	tables := state.NewTables(state.NewOverlay(e.store), state.NewDefinitions())
	s.startTimers = map[string][]*state.Timer{}
	for _, p := range response.(*record.Deployment).ProcessesMetadata {
		tables.TimersOf(p.ProcessDefinitionKey, func(t *state.Timer) bool {
			s.startTimers[p.BpmnProcessID] = append(s.startTimers[p.BpmnProcessID], t)
			return true
		})
	}
	return rows, nil
}

// withTimersOf returns the deployed state without the start timers of other processes, whose instances would disturb a case.
func (s *suite) withTimersOf(flow string, deployed []record.Row) []record.Row {
	store := state.NewMemory()
	store.Apply(deployed)
	changes := state.NewOverlay(store)
	tables := state.NewTables(changes, state.NewDefinitions())
	for process, timers := range s.startTimers {
		if process == flow {
			continue
		}
		for _, t := range timers {
			tables.DeleteTimer(t)
		}
	}
	return slices.Concat(deployed, changes.Rows())
}

func (s *suite) hasMoneyTasks(process string) bool {
	find := func(id string) *bpmn.Process { return s.processes[id] }
	return find(process) != nil && moneytask.In(find(process), find)
}

func (s *suite) defines(element string) bool {
	for _, p := range s.processes {
		if p.Element(element) != nil {
			return true
		}
	}
	return false
}

// cover notes the sequence flow that an event proves. The flows out of an event-based gateway have no event of their own.
func (s *suite) cover(intent record.Intent, v *record.ProcessInstance) {
	p := s.processes[v.BpmnProcessID]
	if p == nil {
		return
	}
	if intent == record.SequenceFlowTaken {
		s.taken[p.Flow(v.ElementID)] = true
	} else if e := p.Element(v.ElementID); e != nil {
		for _, flow := range e.Incoming {
			s.taken[flow] = s.taken[flow] || len(flow.Source.EventTargets) > 0
		}
	}
}

func (s *suite) coverage(process string) Coverage {
	c := Coverage{Process: process, Paths: len(s.processes[process].Flows), Missed: []string{}}
	for _, flow := range s.processes[process].Flows {
		if !s.taken[flow] {
			c.Missed = append(c.Missed, flow.Source.ID+" -> "+flow.Target.ID)
		}
	}
	return c
}
