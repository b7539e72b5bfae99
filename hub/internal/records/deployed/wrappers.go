package deployed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/flows/contract"
)

// Start names what a client starts: a process by its id or its definition's key, or the start events of a message or signal.
type Start struct {
	ProcessID     string
	DefinitionKey int64
	Event         string
	// Conditional evaluates the conditional start events.
	Conditional bool
}

// anyCondition stands for all conditional start events among the events of an outline. No message or signal has an empty name.
const anyCondition = ""

func (s Start) byEvent() bool { return s.Event != "" || s.Conditional }

// outline is what one version of a process starts with and calls.
type outline struct {
	id     string
	events []string
	calls  []string
	jobs   []string // the static job types
	// mayPay is true if it has a job that begins to move money, or if a variable chooses a job type or a called process.
	mayPay bool
	// addsLegs is true if it has a fee, split or exchange task.
	addsLegs bool
}

// graph has the outlines of all deployed versions.
type graph struct {
	byKey   map[int64]*outline
	byID    map[string][]*outline
	byEvent map[string][]*outline
}

const (
	// graphTTL is how long a graph is used before the store is read again.
	graphTTL = time.Second
	// storeLag is how long a start waits for a process that was only just deployed.
	storeLag = 3 * time.Second
)

var errUnlisted = errors.New("the operations store does not list the process, so it is not deployed or the store is behind")

// ErrNoStore means that the node cannot read the deployed models.
var ErrNoStore = errors.New("this gateway has no operations store: give it one, or give the caller the role channel")

// WithMoneyJob returns a process that a start would run and that can pay or has a money job, itself or in a process that it calls; "" if
// there is none. Every deployed version counts.
func (m *Models) WithMoneyJob(ctx context.Context, s Start, isMoneyJob func(jobType string) bool) (string, error) {
	if m.store == nil {
		return "", ErrNoStore
	}
	g, started, err := m.started(ctx, s)
	if err != nil {
		return "", err
	}
	hasMoneyJob := func(id string) bool {
		return slices.ContainsFunc(g.byID[id], func(o *outline) bool { return slices.ContainsFunc(o.jobs, isMoneyJob) })
	}
	for _, o := range started {
		if g.pays(o.id, hasMoneyJob, map[string]bool{}) {
			return o.id, nil
		}
	}
	return "", nil
}

func (m *Models) started(ctx context.Context, s Start) (*graph, []*outline, error) {
	deadline := time.Now().Add(storeLag)
	for maxAge := graphTTL; ; maxAge = graphTTL / 10 {
		g, err := m.current(ctx, maxAge)
		switch {
		case err != nil:
			return nil, nil, err
		case s.byEvent():
			return g, g.byEvent[s.Event], nil
		case g.byKey[s.DefinitionKey] != nil:
			return g, []*outline{g.byKey[s.DefinitionKey]}, nil
		case len(g.byID[s.ProcessID]) > 0:
			return g, g.byID[s.ProcessID], nil
		case time.Now().After(deadline):
			return nil, nil, errUnlisted
		}
		select {
		case <-ctx.Done():
			return nil, nil, ctx.Err()
		case <-time.After(graphTTL / 10):
		}
	}
}

// current returns a recent graph. One caller reads the store at a time, and the others use the last graph, as all do during an outage.
func (m *Models) current(ctx context.Context, maxAge time.Duration) (*graph, error) {
	m.mu.Lock()
	last := m.graph
	fresh := last != nil && time.Since(m.readAt) < maxAge
	if !fresh {
		m.readAt = time.Now()
	}
	m.mu.Unlock()
	if fresh {
		return last, nil
	}
	g, err := m.readGraph(ctx, last)
	switch {
	case err != nil && last != nil:
		return last, nil
	case err != nil:
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.graph = g
	return g, nil
}

// readGraph parses only the definitions that the last graph lacks.
func (m *Models) readGraph(ctx context.Context, last *graph) (*graph, error) {
	all, err := m.definitions(ctx, "")
	if err != nil {
		return nil, err
	}
	g := &graph{byKey: map[int64]*outline{}, byID: map[string][]*outline{}, byEvent: map[string][]*outline{}}
	for _, d := range all {
		var o *outline
		if last != nil {
			o = last.byKey[d.Key]
		}
		if o == nil {
			whole, err := m.store.Definition(ctx, d.Key)
			if err != nil {
				return nil, fmt.Errorf("read version %d of %s: %w", d.Version, d.ProcessID, err)
			}
			o = outlineOf(d.ProcessID, d.ResourceName, []byte(whole.XML))
		}
		g.byKey[d.Key], g.byID[o.id] = o, append(g.byID[o.id], o)
		for _, name := range o.events {
			g.byEvent[name] = append(g.byEvent[name], o)
		}
	}
	return g, nil
}

func (g *graph) pays(id string, hasMoneyJob func(string) bool, seen map[string]bool) bool {
	if seen[id] {
		return false
	}
	seen[id] = true
	callPays := func(called string) bool { return g.pays(called, hasMoneyJob, seen) }
	return hasMoneyJob(id) || slices.ContainsFunc(g.byID[id], func(o *outline) bool {
		return o.mayPay || slices.ContainsFunc(o.calls, callPays)
	})
}

// outlineOf reads one process of a model. A model that cannot be read may do anything.
func outlineOf(id, name string, text []byte) *outline {
	o := &outline{id: id}
	model, err := bpmn.Read(name, text)
	if err != nil {
		o.mayPay = true
		return o
	}
	for _, p := range model.Processes {
		if p.ID != id {
			continue
		}
		for _, e := range p.Elements {
			o.add(e, slices.Contains(p.Root().Starts, e))
		}
	}
	return o
}

func (o *outline) add(e *bpmn.Element, starts bool) {
	if e.Task != nil && e.Task.Type != nil {
		jobType := constant(e.Task.Type)
		o.jobs = append(o.jobs, jobType)
		movesMoney := jobType == contract.JobHold || jobType == contract.JobCredit || strings.HasPrefix(jobType, contract.StepPrefix)
		o.addsLegs = o.addsLegs || slices.Contains(legSteps, contract.Step(jobType))
		o.mayPay = o.mayPay || movesMoney || !e.Task.Type.IsStatic()
	}
	if e.Called != nil && e.Called.ProcessID != nil {
		o.calls = append(o.calls, constant(e.Called.ProcessID))
		o.mayPay = o.mayPay || !e.Called.ProcessID.IsStatic()
	}
	if starts && e.Message != nil {
		o.events = append(o.events, constant(e.Message.Name))
	}
	if starts && e.Signal != nil {
		o.events = append(o.events, constant(e.Signal))
	}
	if starts && e.Condition != nil {
		o.events = append(o.events, anyCondition)
	}
}

// constant returns the value of a static expression, and "" for any other.
func constant(e *feel.Expression) string {
	if e == nil || !e.IsStatic() {
		return ""
	}
	text, _ := e.Static().AsString()
	return text
}
