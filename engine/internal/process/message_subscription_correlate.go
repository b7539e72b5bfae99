package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// messageSubscriptionCorrelate ends a correlation that the instance has confirmed; one that goes
// on waiting gets the next buffered message.
func messageSubscriptionCorrelate(s *step.Step, command *record.Record) {
	v := command.Value.(*record.MessageSubscription)
	confirm(s, v.MessageKey, v.ProcessInstanceKey)
	sub := s.View.MessageSubscription(v.ElementInstanceKey, v.MessageName)
	if sub == nil || !sub.Correlating {
		return
	}
	correlated := sub.MessageSubscription
	if correlated.MessageKey != v.MessageKey { // the subscription stores only the last message that was sent
		correlated.MessageKey, correlated.Variables = v.MessageKey, nil
		if m := s.View.Message(v.MessageKey); m != nil {
			correlated.Variables = m.Variables
		}
	}
	s.Emit(sub.Key, record.MessageSubscriptionCorrelated, &correlated)
	if sub.IsInterrupting {
		return
	}
	if open := s.View.MessageSubscription(v.ElementInstanceKey, v.MessageName); open != nil {
		correlateNext(s, open)
	}
}
