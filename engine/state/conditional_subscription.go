package state

import "github.com/payhub/payhub/engine/record"

// ConditionalSubscription is an event that waits for a condition.
type ConditionalSubscription struct {
	record.ConditionalSubscription
	Key int64
}

// Fields implements the row codec.
func (s *ConditionalSubscription) Fields(c *record.Codec) {
	c.Int(&s.Key)
	s.ConditionalSubscription.Fields(c)
}

// Owner is the element instance that waits or, for the start event of a process, the definition.
func (s *ConditionalSubscription) Owner() int64 {
	if s.ElementInstanceKey >= 0 {
		return s.ElementInstanceKey
	}
	return s.ProcessDefinitionKey
}

// ConditionalSubscriptionsOf lists the subscriptions of an owner, oldest first.
func (v *View) ConditionalSubscriptionsOf(owner int64) []*ConditionalSubscription {
	return rowsWith[ConditionalSubscription](v, v.key(tableConditional).num(owner))
}

// ConditionalStarts lists the subscriptions of the start events of a tenant's processes, oldest first.
func (v *View) ConditionalStarts(tenant string) []*ConditionalSubscription {
	return rowsWith[ConditionalSubscription](v, v.key(tableConditionalStart).text(tenantKey(tenant)))
}

// PutConditionalSubscription adds or replaces a subscription.
func (t *Tables) PutConditionalSubscription(s *ConditionalSubscription) {
	value := t.overlay.encode(s)
	t.overlay.put(t.key(tableConditional).num(s.Owner()).num(s.Key), value)
	if s.ElementInstanceKey < 0 {
		t.overlay.put(t.key(tableConditionalStart).text(tenantKey(s.TenantID)).num(s.Key), value)
	}
}

// DeleteConditionalSubscription removes a subscription.
func (t *Tables) DeleteConditionalSubscription(s *ConditionalSubscription) {
	t.overlay.remove(t.key(tableConditional).num(s.Owner()).num(s.Key))
	if s.ElementInstanceKey < 0 {
		t.overlay.remove(t.key(tableConditionalStart).text(tenantKey(s.TenantID)).num(s.Key))
	}
}
