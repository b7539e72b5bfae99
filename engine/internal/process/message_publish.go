package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messagePublish takes a message: instances that wait for it get it, one per process; processes
// that it starts are started; for its time to live it is kept for those who come later.
func messagePublish(s *step.Step, command *record.Record) {
	v := *command.Value.(*record.Message)
	if v.MessageID != "" && s.View.MessageWithID(v.TenantID, v.Name, v.CorrelationKey, v.MessageID) {
		if v.WithOutcome {
			s.Respond(-1, record.MessageOutcomeDuplicate, outcome(&v))
			return
		}
		s.Reject(command, record.AlreadyExists, "Expected to publish a new message with id '%s', but a message with that id was already published", v.MessageID)
		return
	}
	publish(s, s.NextKey(), v)
}

// publish gives a new message to those who wait for it, and keeps it for its time to live.
func publish(s *step.Step, key int64, v record.Message) {
	m := &state.Message{Message: v, Key: key}
	m.Deadline = s.After(m.TimeToLive)
	s.Emit(m.Key, record.MessagePublished, &m.Message)
	if !v.WithOutcome {
		s.Respond(m.Key, record.MessagePublished, &m.Message)
	}
	taken := correlateToSubscriptions(s, m, func(sub *state.MessageSubscription) bool { return accepts(s, sub, m) })
	started := element.StartByMessage(s, m)
	if v.WithOutcome {
		tellOutcome(s, m, taken, started)
	}
	if m.TimeToLive <= 0 {
		s.Emit(m.Key, record.MessageExpired, &m.Message)
	}
}

// accepts reports whether a message can be sent to a subscription now.
//
// A non-interrupting subscription takes every message, and commands between partitions keep their order, so it need not confirm one
// message before it gets the next. Only older buffered messages hold a message back, and only if that message can wait in the buffer.
func accepts(s *step.Step, sub *state.MessageSubscription, m *state.Message) bool {
	switch {
	case !sub.Correlating:
		return true
	case sub.IsInterrupting:
		return false
	case m.Deadline <= s.Now():
		return true
	}
	next := nextMessage(s, sub)
	return next != nil && next.Key == m.Key
}

// correlateToSubscriptions gives a message to one eligible subscription of each process, and returns their instances.
func correlateToSubscriptions(s *step.Step, m *state.Message, eligible func(*state.MessageSubscription) bool) (taken []int64) {
	var waiting []*state.MessageSubscription
	s.View.MessageSubscriptions(m.TenantID, m.Name, m.CorrelationKey, func(sub *state.MessageSubscription) bool {
		waiting = append(waiting, sub)
		return true
	})
	for _, sub := range waiting {
		if s.View.MessageCorrelated(m.Key, sub.BpmnProcessID) || !eligible(sub) {
			continue
		}
		correlate(s, sub, m)
		taken = append(taken, sub.ProcessInstanceKey)
	}
	return taken
}

// correlate sends a message on its way to a waiting instance.
func correlate(s *step.Step, sub *state.MessageSubscription, m *state.Message) {
	v := sub.MessageSubscription
	v.MessageKey, v.Variables = m.Key, m.Variables
	s.Emit(sub.Key, record.MessageSubscriptionCorrelating, &v)
	s.Send(record.PartitionOf(sub.ProcessInstanceKey), -1, record.ProcessMessageSubscriptionCorrelate, &record.ProcessMessageSubscription{
		ProcessInstanceKey: v.ProcessInstanceKey, ElementInstanceKey: v.ElementInstanceKey, BpmnProcessID: v.BpmnProcessID,
		MessageName: v.MessageName, MessageKey: m.Key, CorrelationKey: v.CorrelationKey, IsInterrupting: v.IsInterrupting,
		Variables: m.Variables, TenantID: v.TenantID,
	})
}

// correlateNext gives a waiting instance the oldest buffered message that its process has not
// had, and tells whether there was one.
func correlateNext(s *step.Step, sub *state.MessageSubscription) bool {
	next := nextMessage(s, sub)
	if next == nil {
		return false
	}
	correlate(s, sub, next)
	return true
}

func nextMessage(s *step.Step, sub *state.MessageSubscription) *state.Message {
	return state.NextMessage(s.View, sub.TenantID, sub.MessageName, sub.CorrelationKey, sub.BpmnProcessID, s.Now())
}
