package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
)

// openHolds warns of each end that a process can reach from an ams.hold task without a booking or release.
func openHolds(p *bpmn.Process) (found []string) {
	known := sync.OnceValue(func() settlements { return settlementsOf(p) })
	for _, hold := range p.Elements {
		if jobTypeOf(hold) != contract.JobHold {
			continue
		}
		s := holdSearch{settlements: known(), variable: "result", seen: map[holdState]bool{}, isEnd: map[*bpmn.Element]bool{}}
		if len(hold.Outputs) > 0 {
			s.variable = strings.Join(hold.Outputs[0].Target, ".")
		}
		s.leave(holdState{hold, contract.Done})
		s.leave(holdState{hold, contract.Unknown})
		for _, end := range s.ends {
			found = append(found, fmt.Sprintf("process %s: element %s: the hold of %q may still be open at this end: book or release it first", p.ID, end.ID, hold.ID))
		}
	}
	return found
}

func jobTypeOf(e *bpmn.Element) string {
	if e.Task == nil || e.Task.Type == nil || !e.Task.Type.IsStatic() {
		return ""
	}
	jobType, _ := e.Task.Type.Static().AsString()
	return jobType
}

// holdState is a token at an element, with the hold's outcome. A rejected hold holds nothing, so that outcome is never followed.
type holdState struct {
	at      *bpmn.Element
	outcome contract.Outcome
}

// holdSearch follows the paths from one hold task.
type holdSearch struct {
	settlements
	variable string // that has the hold's result
	seen     map[holdState]bool
	ends     []*bpmn.Element
	isEnd    map[*bpmn.Element]bool
}

func (s *holdSearch) enter(at holdState) {
	if s.seen[at] {
		return
	}
	s.seen[at] = true
	switch e := at.at; {
	case jobTypeOf(e) == contract.JobHold: // has a search of its own
	case s.settles[e.Index]:
		for _, boundary := range e.Boundary {
			s.enter(holdState{boundary, at.outcome})
		}
	case slices.ContainsFunc(e.Outputs, func(m bpmn.Mapping) bool { return strings.Join(m.Target, ".") == s.variable }) && e.AttachedTo == nil:
		s.leave(holdState{e, contract.Done})
		s.leave(holdState{e, contract.Unknown})
	default:
		s.leave(at)
	}
}

func (s *holdSearch) leave(at holdState) {
	e := at.at
	for _, next := range append(slices.Clone(e.Boundary), e.Link) {
		if next != nil {
			s.enter(holdState{next, at.outcome})
		}
	}
	switch {
	case e.Link != nil:
	case len(e.Outgoing) == 0 && e.Parent.Parent != nil:
		s.leave(holdState{e.Parent, at.outcome})
	case len(e.Outgoing) == 0 && !s.isEnd[e]:
		s.ends, s.isEnd[e] = append(s.ends, e), true
	case e.Type != bpmn.ExclusiveGateway && e.Type != bpmn.EventBasedGateway && len(e.Outgoing) > 1 && s.leadsToOne[e.Index]:
		return // a parallel branch may end first
	}
	certain := false
	for _, flow := range e.Outgoing {
		if flow != e.Default {
			possible, sure := s.condition(flow, at.outcome)
			if certain = certain || sure; possible {
				s.enter(holdState{flow.Target, at.outcome})
			}
		}
	}
	if e.Default != nil && !certain {
		s.enter(holdState{e.Default.Target, at.outcome})
	}
}

// outcomeTest matches a comparison such as hold.outcome = "done".
var outcomeTest = regexp.MustCompile(`^\s*([\w.]+)\.outcome\s*(!?=)\s*"(\w+)"\s*$`)

// condition reports whether a flow can be taken with an outcome of the hold, and whether its condition certainly holds.
func (s *holdSearch) condition(flow *bpmn.SequenceFlow, outcome contract.Outcome) (possible, certain bool) {
	if flow.Condition == nil {
		return true, false
	}
	for _, alternative := range strings.Split(flow.Condition.Source(), " or ") {
		may, must := true, true
		for _, term := range strings.Split(alternative, " and ") {
			m := outcomeTest.FindStringSubmatch(term)
			if m == nil || m[1] != s.variable {
				must = false
			} else if (m[3] == string(outcome)) != (m[2] == "=") {
				may, must = false, false
			}
		}
		possible, certain = possible || may, certain || must
	}
	return possible, certain
}

// settlements has for each element, by its index, whether it may book or release a hold, and whether it leads to one that may.
type settlements struct{ settles, leadsToOne []bool }

func settlementsOf(p *bpmn.Process) settlements {
	s := settlements{settles: make([]bool, len(p.Elements)), leadsToOne: make([]bool, len(p.Elements))}
	var open []*bpmn.Element
	for i, e := range slices.Backward(p.Elements) { // a scope comes before its elements
		if s.settles[i] = s.settles[i] || maySettle(e); !s.settles[i] {
			continue
		}
		open = append(open, e)
		if e.Parent != nil && e.Parent.Task == nil {
			s.settles[e.Parent.Index] = true
		}
	}
	for ; len(open) > 0; open = open[1:] {
		if e := open[0]; !s.leadsToOne[e.Index] {
			s.leadsToOne[e.Index] = true
			for _, flow := range e.Incoming {
				open = append(open, flow.Source)
			}
		}
	}
	return s
}

// maySettle reports whether an element may book or release a hold. A call of a process that is not built in may.
func maySettle(e *bpmn.Element) bool {
	if e.Called != nil {
		_, builtIn := flows.Find(e.Called.ProcessID.Text())
		return !builtIn
	}
	return jobTypeOf(e) == contract.JobBook || jobTypeOf(e) == contract.JobRelease
}
