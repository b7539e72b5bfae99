package state

import "github.com/payhub/payhub/engine/record"

// SignalSubscription is an event that waits for a signal.
type SignalSubscription struct {
	record.SignalSubscription
	Key int64
}

// Fields implements the row codec.
func (s *SignalSubscription) Fields(c *record.Codec) {
	c.Int(&s.Key)
	s.SignalSubscription.Fields(c)
}

// Owner is the element instance that waits or, for the start event of a process, the definition.
func (s *SignalSubscription) Owner() int64 {
	if s.CatchEventInstanceKey >= 0 {
		return s.CatchEventInstanceKey
	}
	return s.ProcessDefinitionKey
}

// SignalSubscriptionsOf lists the subscriptions of an owner, oldest first.
func (v *View) SignalSubscriptionsOf(owner int64) []*SignalSubscription {
	return rowsWith[SignalSubscription](v, v.key(tableSignalSubscription).num(owner))
}

// SignalSubscriptions visits the subscriptions to a signal in the order of their owners, starting at the owner from.
func (v *View) SignalSubscriptions(tenant, name string, from int64, visit func(*SignalSubscription) bool) {
	start := append([]byte(nil), v.signalName(tenant, name).num(from)...)
	v.scanFrom(start, start[:len(start)-8], func(_, value []byte) bool { return visit(decode[SignalSubscription](v, value)) })
}

func (v *View) signalName(tenant, name string) rowKey {
	return v.key(tableSignalName).text(tenantKey(tenant)).text(name)
}

// PutSignalSubscription adds or replaces a subscription.
func (t *Tables) PutSignalSubscription(s *SignalSubscription) {
	value := t.overlay.encode(s)
	t.overlay.put(t.key(tableSignalSubscription).num(s.Owner()).num(s.Key), value)
	t.overlay.put(t.signalName(s.TenantID, s.SignalName).num(s.Owner()).num(s.Key), value)
}

// DeleteSignalSubscription removes a subscription.
func (t *Tables) DeleteSignalSubscription(s *SignalSubscription) {
	t.overlay.remove(t.key(tableSignalSubscription).num(s.Owner()).num(s.Key))
	t.overlay.remove(t.signalName(s.TenantID, s.SignalName).num(s.Owner()).num(s.Key))
}

// rowsWith decodes the rows whose keys have a prefix, in order.
func rowsWith[T any, P row[T]](v *View, prefix rowKey) (rows []P) {
	v.scanPrefix(prefix, func(_, value []byte) bool {
		rows = append(rows, decode[T, P](v, value))
		return true
	})
	return rows
}
