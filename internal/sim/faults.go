// Package sim is the /sim surface of payhub dev: the books of the simulated account systems, and the faults that simulators are
// told to make. The simulators themselves live beside what they simulate; they ask Faults what goes wrong next, and hand in
// handlers of their own for what they have to show.
package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
)

// Fault says what goes wrong, where and how often.
type Fault struct {
	// ID names it; given by Add when it is empty.
	ID string `json:"id"`
	// Kind is one of the simulators' kinds, such as answer-lost-after-commit.
	Kind string `json:"kind"`
	// Target is TENANT/OPERATION, such as greenbank/book, or SYSTEM/OPERATION, such as gsma/transfer; a "*" stands for any tenant or
	// operation.
	Target string `json:"target"`
	// Share is the part of the target's operations that it hits, above 0 up to 1. Either Share or Count is given.
	Share float64 `json:"share,omitempty"`
	// Count is how many of the target's next operations it hits; then it is spent.
	Count int `json:"count,omitempty"`
	// Seed makes the choice of a share repeatable: the same seed hits the same operations, counted from the first.
	Seed uint64 `json:"seed,omitempty"`
	// Delay is how long a stall lasts, such as "2s"; default 5s.
	Delay string `json:"delay,omitempty"`
	// MaxDelay makes each delay a seeded random time between Delay and MaxDelay.
	MaxDelay string `json:"maxDelay,omitempty"`
	// For ends the fault this long after it was added. Without it, the fault lasts until it is removed.
	For string `json:"for,omitempty"`
	// PerSecond exempts the first so many operations of each second. With the kind Busy it is a rate limit.
	PerSecond int `json:"perSecond,omitempty"`
	// Seen and Hit count the operations of its target and those that it hit. They are answers only.
	Seen int `json:"seen"`
	Hit  int `json:"hit"`
}

// defaultDelay is how long a stall lasts when nothing is said.
const defaultDelay = 5 * time.Second

// Faults is the plan of what goes wrong. It is safe for concurrent use. Operations that run at the same time are counted in the
// order in which they ask, so a seed repeats a run exactly only when that order does.
type Faults struct {
	kinds      []string
	operations []string
	systems    []System
	trace      simhub.Trace
	now        func() time.Time

	mu    sync.Mutex
	plan  []*planned
	named int
}

// planned is a fault with what it needs to decide.
type planned struct {
	Fault
	tenant, operation string
	delay, maxDelay   time.Duration
	until             time.Time // zero if the fault has no end
	second            int64     // the Unix second that exempted counts in
	exempted          int
	dice              *rand.Rand
}

// NewFaults is an empty plan over what the tenants' simulated account systems can do, and systems beside them.
func NewFaults(kinds, operations []string, systems ...System) *Faults {
	return &Faults{kinds: slices.Clone(kinds), operations: slices.Clone(operations), systems: slices.Clone(systems), now: time.Now}
}

// Inject decides what goes wrong with the next operation of a tenant or system: the first fault of the plan that hits it. "" is nothing.
func (f *Faults) Inject(tenant, operation string) (kind string, delay time.Duration) {
	return f.draw(tenant, operation, func(kind string) bool { return kind != Latency })
}

// latency returns the time that the next operation takes, whatever other fault hits it.
func (f *Faults) latency(system, operation string) time.Duration {
	_, delay := f.draw(system, operation, func(kind string) bool { return kind == Latency })
	return delay
}

func (f *Faults) draw(tenant, operation string, wanted func(kind string) bool) (kind string, delay time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.now()
	for _, p := range f.plan {
		applies := wanted(p.Kind) && p.aimedAt(tenant, operation) && slices.Contains(f.able(tenant, operation), p.Kind)
		if applies && p.lasts(now) && p.strikes(now) {
			return p.Kind, p.drawDelay()
		}
	}
	return "", 0
}

// refuses reports whether a system refuses all connections now.
func (f *Faults) refuses(system string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.plan, func(p *planned) bool {
		hitsAll := p.aimedAt(system, "*") && p.Share == 1 && p.PerSecond == 0
		return p.Kind == Refused && hitsAll && p.lasts(f.now())
	})
}

// able lists the kinds of faults that an operation can have.
func (f *Faults) able(tenant, operation string) []string {
	for _, s := range f.systems {
		if s.Name == tenant {
			return s.kinds(operation)
		}
	}
	if operation != "*" && !slices.Contains(f.operations, operation) {
		return nil
	}
	return f.kinds
}

func (p *planned) aimedAt(tenant, operation string) bool {
	return (p.tenant == "*" || p.tenant == tenant) && (p.operation == "*" || p.operation == operation)
}

func (p *planned) lasts(now time.Time) bool { return p.until.IsZero() || now.Before(p.until) }

func (p *planned) drawDelay() time.Duration {
	if p.maxDelay == p.delay {
		return p.delay
	}
	return p.delay + time.Duration(p.dice.Int64N(int64(p.maxDelay-p.delay)))
}

func (p *planned) strikes(now time.Time) bool {
	p.Seen++
	if p.second != now.Unix() {
		p.second, p.exempted = now.Unix(), 0
	}
	if p.exempted < p.PerSecond {
		p.exempted++
		return false
	}
	strikes := p.Hit < p.Count
	if p.Count == 0 {
		strikes = p.dice.Float64() < p.Share
	}
	if strikes {
		p.Hit++
	}
	return strikes
}

// List is the plan, in the order in which it is asked.
func (f *Faults) List() []Fault {
	f.mu.Lock()
	defer f.mu.Unlock()
	list := make([]Fault, 0, len(f.plan))
	for _, p := range f.plan {
		list = append(list, p.Fault)
	}
	return list
}

// Add puts a fault at the end of the plan, under its id or a new one. The error says what is wrong with it.
func (f *Faults) Add(fault Fault) (Fault, error) {
	p, err := f.check(fault)
	if err != nil {
		return Fault{}, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for p.ID == "" || fault.ID == "" && f.index(p.ID) >= 0 {
		f.named++
		p.ID = fmt.Sprintf("fault-%d", f.named)
	}
	if f.index(p.ID) >= 0 {
		return Fault{}, fmt.Errorf("there is a fault %q already (replace it with PUT /sim/faults/%s)", p.ID, p.ID)
	}
	f.plan = append(f.plan, p)
	return p.Fault, nil
}

// Put sets the fault with this id, new or in place of the old one, whose counts begin anew.
func (f *Faults) Put(id string, fault Fault) (Fault, error) {
	fault.ID = id
	p, err := f.check(fault)
	if err != nil {
		return Fault{}, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if i := f.index(id); i >= 0 {
		f.plan[i] = p
	} else {
		f.plan = append(f.plan, p)
	}
	return p.Fault, nil
}

// Replace sets the whole plan. When one of the faults is wrong nothing changes.
func (f *Faults) Replace(faults []Fault) ([]Fault, error) {
	next := NewFaults(f.kinds, f.operations, f.systems...)
	for i, fault := range faults {
		if _, err := next.Add(fault); err != nil {
			return nil, fmt.Errorf("fault %d: %w", i+1, err)
		}
	}
	f.mu.Lock()
	f.plan, f.named = next.plan, max(f.named, next.named)
	f.mu.Unlock()
	return f.List(), nil
}

// Remove takes a fault out of the plan; false when there is none with this id.
func (f *Faults) Remove(id string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	i := f.index(id)
	if i < 0 {
		return false
	}
	f.plan = slices.Delete(f.plan, i, i+1)
	return true
}

// Clear empties the plan: everything works again.
func (f *Faults) Clear() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.plan = nil
}

func (f *Faults) index(id string) int {
	return slices.IndexFunc(f.plan, func(p *planned) bool { return p.ID == id })
}

// targets says what a fault can be aimed at.
func (f *Faults) targets() string {
	var all []string
	if len(f.operations) > 0 {
		all = append(all, "TENANT/OPERATION (either may be *; operations: "+strings.Join(f.operations, ", ")+")")
	}
	for _, s := range f.systems {
		all = append(all, s.Name+"/OPERATION (it may be *; operations: "+strings.Join(s.names(), ", ")+")")
	}
	return strings.Join(all, " or ")
}

// check reads a fault as it was given.
func (f *Faults) check(fault Fault) (*planned, error) {
	tenant, operation, two := strings.Cut(fault.Target, "/")
	kinds := f.able(tenant, operation)
	if !two || tenant == "" || len(kinds) == 0 {
		return nil, fmt.Errorf("target %q is not %s", fault.Target, f.targets())
	}
	if !slices.Contains(kinds, fault.Kind) {
		return nil, fmt.Errorf("kind %q is not one of %s", fault.Kind, strings.Join(kinds, ", "))
	}
	if fault.Count < 0 || (fault.Count > 0) == (fault.Share != 0) {
		return nil, fmt.Errorf("a fault needs either a count above 0, or a share above 0 and at most 1")
	}
	if fault.Count == 0 && !(fault.Share > 0 && fault.Share <= 1) {
		return nil, fmt.Errorf("share %v must be above 0 and at most 1", fault.Share)
	}
	if fault.PerSecond < 0 {
		return nil, fmt.Errorf("perSecond %d must not be negative", fault.PerSecond)
	}
	fault.Seen, fault.Hit = 0, 0
	p := &planned{Fault: fault, tenant: tenant, operation: operation, dice: rand.New(rand.NewPCG(fault.Seed, 0))}
	return p, p.parseTimes(f.now())
}

func (p *planned) parseTimes(now time.Time) (err error) {
	if p.delay, err = parseDuration("delay", p.Delay, defaultDelay); err != nil {
		return err
	}
	if p.maxDelay, err = parseDuration("maxDelay", p.MaxDelay, p.delay); err != nil {
		return err
	}
	if p.maxDelay < p.delay {
		return fmt.Errorf("maxDelay %v is below the delay %v", p.maxDelay, p.delay)
	}
	length, err := parseDuration("for", p.For, 0)
	if p.For != "" {
		p.until = now.Add(length)
	}
	return err
}

func parseDuration(field, text string, fallback time.Duration) (time.Duration, error) {
	if text == "" {
		return fallback, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%s %q is not a duration such as 2s", field, text)
	}
	return d, nil
}
