package guard

import (
	"cmp"
	"context"
	"slices"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/auth"
)

// Start is an instance that a client starts at the engine, or a message or signal that may start some.
type Start struct {
	// Only one of the first four is set. Conditional means the evaluation of conditional start events.
	ProcessID     string
	DefinitionKey int64
	Event         string
	Conditional   bool
	Variables     string
	// ByChannel is true if the caller may start the process as a payment, and IsListed if only because its processes name it.
	ByChannel, IsListed bool
}

// StartCheck reports whether a start is a payment. An error denies it.
type StartCheck func(context.Context, Start) (payment bool, err error)

// SetStartCheck applies a check to the instances that callers other than a hub start.
func (g *Guard) SetStartCheck(check StartCheck) { g.starts.Store(&check) }

// message is a request that publishes a message.
type message interface {
	GetName() string
	GetCorrelationKey() string
}

// startsOf returns the instances that a request starts.
func startsOf(request any) (starts []Start) {
	add := func(processID string, definitionKey int64, variables string) {
		if definitionKey > 0 {
			processID = ""
		}
		starts = append(starts, Start{ProcessID: processID, DefinitionKey: definitionKey, Variables: variables})
	}
	switch r := request.(type) {
	case *gatewaypb.CreateProcessInstanceWithResultRequest:
		return startsOf(r.GetRequest())
	case *gatewaypb.CreateProcessInstanceRequest:
		add(r.GetBpmnProcessId(), r.GetProcessDefinitionKey(), r.GetVariables())
	case *enginepb.CreateOnceRequest:
		add(r.GetBpmnProcessId(), r.GetProcessDefinitionKey(), r.GetVariables())
		if terms := r.GetJournal().GetVariables(); terms != "" { // a payment with legs takes its tenants from these
			add(r.GetBpmnProcessId(), r.GetProcessDefinitionKey(), terms)
		}
		for _, companion := range r.GetCompanions() {
			add(companion.GetBpmnProcessId(), 0, companion.GetVariables())
		}
	case *gatewaypb.BroadcastSignalRequest:
		return []Start{{Event: r.GetSignalName()}}
	case *gatewaypb.EvaluateConditionalRequest:
		return []Start{{Conditional: true}}
	case message:
		return []Start{{Event: r.GetName()}}
	}
	return starts
}

// paymentFlow returns the payment flow that a request starts past the payment API, or "".
func (g *Guard) paymentFlow(ctx context.Context, s *auth.Subject, request any) (flow string, err error) {
	check := g.starts.Load()
	if check == nil || slices.Contains(s.Roles, auth.Hub) {
		return "", nil
	}
	for _, one := range startsOf(request) {
		if one.ProcessID == "" && one.DefinitionKey <= 0 && one.Event == "" && !one.Conditional {
			continue // The gateway rejects it, and names the missing field.
		}
		if published, ok := request.(*gatewaypb.PublishMessageRequest); ok && s.ListsMessage(published.GetName()) {
			continue // The check needs the operations store, and a provider's callback must not be lost while that is down.
		}
		one.ByChannel = s.May(auth.StartPayments, auth.Resource{Process: one.ProcessID})
		one.IsListed = one.ByChannel && !s.May(auth.StartPayments, auth.Resource{})
		payment, err := (*check)(ctx, one)
		if err != nil {
			return "", err
		}
		if payment {
			flow = cmp.Or(one.ProcessID, "by definition key")
		}
	}
	return flow, nil
}
