package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// conditionalSubscriptionTrigger triggers an event whose condition held. The command is void if the subscription has ended since.
func conditionalSubscriptionTrigger(s *step.Step, command *record.Record) {
	owner := command.Value.(*record.ConditionalSubscription).ElementInstanceKey
	for _, sub := range s.View.ConditionalSubscriptionsOf(owner) {
		if sub.Key == command.Key && element.Waits(s, owner) {
			s.Emit(sub.Key, record.ConditionalSubscriptionTriggered, &sub.ConditionalSubscription)
			element.Trigger(s, owner, sub.CatchEventID, nil)
		}
	}
}
