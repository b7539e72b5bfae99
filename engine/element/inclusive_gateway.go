package element

import (
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// inclusiveGateway takes every flow whose condition holds, or else the default flow. It joins when no further token can
// reach it.
type inclusiveGateway struct{ parallelGateway }

func (inclusiveGateway) activate(x *Execution) *Failure {
	var flows []*bpmn.SequenceFlow
	for _, flow := range x.Element.Outgoing {
		holds := flow != x.Element.Default
		if holds && flow.Condition != nil {
			var failure *Failure
			if holds, failure = x.evalBool(flow.Condition, x.Key); failure != nil {
				return failure
			}
		}
		if holds {
			flows = append(flows, flow)
		}
	}
	if len(flows) == 0 && x.Element.Default != nil {
		flows = append(flows, x.Element.Default)
	}
	if len(flows) == 0 && len(x.Element.Outgoing) > 0 {
		return noFlow()
	}
	x.passThrough()
	x.completed(flows)
	return nil
}

// joinReady reports whether a token has arrived and none in the scope can reach an incoming flow that is still empty.
func (x *Execution) joinReady(scope int64) bool {
	gateway, elements := x.Element, x.Definition.Graph.Elements
	var upstream []*bpmn.Element
	seen := map[int]bool{}
	add := func(e *bpmn.Element) {
		if e != nil && e != gateway && !seen[e.Index] {
			seen[e.Index], upstream = true, append(upstream, e)
		}
	}
	ready := false
	for _, flow := range gateway.Incoming {
		if x.View.TakenFlows(scope, gateway.Index, flow.Index) > 0 {
			ready = true
		} else {
			add(flow.Source)
		}
	}
	for i := 0; ready && i < len(upstream); i++ {
		e := upstream[i]
		add(e.AttachedTo)
		for _, flow := range e.Incoming {
			add(flow.Source)
			ready = ready && x.View.TakenFlows(scope, e.Index, flow.Index) == 0
		}
		for _, throw := range elements {
			if throw.Link == e {
				add(throw)
			}
		}
	}
	x.View.Children(scope, func(child *state.ElementInstance) bool {
		ready = ready && !seen[int(child.ElementIndex)]
		return ready
	})
	return ready
}

// retryJoins lets the inclusive gateways beside an element that has ended check again: its token may have been the last one
// that they waited for.
func (x *Execution) retryJoins() {
	for _, gateway := range x.Element.Parent.InclusiveGateways {
		waits := slices.ContainsFunc(gateway.Incoming, func(f *bpmn.SequenceFlow) bool {
			return x.View.TakenFlows(x.Value.FlowScopeKey, gateway.Index, f.Index) > 0
		})
		if waits && len(gateway.Incoming) > 1 {
			x.FollowUp(0, record.ActivateElement, x.inScope(gateway, x.Value.FlowScopeKey))
		}
	}
}
