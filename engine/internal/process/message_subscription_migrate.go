package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// messageSubscriptionMigrate updates the subscription of a migrated instance at the partition of its correlation key.
func messageSubscriptionMigrate(s *step.Step, command *record.Record) {
	v := command.Value.(*record.MessageSubscription)
	if sub := s.View.MessageSubscription(v.ElementInstanceKey, v.MessageName); sub != nil {
		s.Emit(sub.Key, record.MessageSubscriptionMigrated, v)
	}
}
