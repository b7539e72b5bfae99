package state

import "github.com/payhub/payhub/engine/record"

// MessageMemory finds what is remembered of a message; nil if nothing is.
func (v *View) MessageMemory(message int64) *record.MessageMemory {
	m, _ := loadOf[record.MessageMemory](v, tableMessageMemory, message)
	return m
}

// RememberedMessage finds a message by its id; 0 if none is remembered with it.
func (v *View) RememberedMessage(tenant, name, correlationKey, id string) int64 {
	message, _ := v.number(v.messageMemoryID(tenant, name, correlationKey, id))
	return message
}

// FirstMessage finds the first indexed message of a name and correlation key; 0 if none is remembered. Its row is that of the empty
// id, which no remembered message has.
func (v *View) FirstMessage(tenant, name, correlationKey string) int64 {
	return v.RememberedMessage(tenant, name, correlationKey, "")
}

func (v *View) messageMemoryID(tenant, name, correlationKey, id string) rowKey {
	return v.key(tableMessageMemoryID).text(tenantKey(tenant)).text(name).text(correlationKey).text(id)
}

// MessageTaken tells whether a buffered message is on its way to an instance, or was taken by one.
func (v *View) MessageTaken(message int64) (taken bool) {
	v.scanPrefix(v.key(tableMessageCorrelated).num(message), func([]byte, []byte) bool {
		taken = true
		return false
	})
	return taken
}

// DueMessageMemories calls visit with the messages that are to be forgotten at now, earliest first, and returns the time
// of the first one that is not; math.MaxInt64 if there is none.
func (v *View) DueMessageMemories(from, now int64, visit func(message int64) bool) (next int64) {
	return v.due(tableMessageMemoryExpiry, from, now, visit)
}

// InsertMessageMemory remembers a message.
func (t *Tables) InsertMessageMemory(message int64, m *record.MessageMemory) {
	t.PutMessageMemory(message, m)
	t.overlay.put(t.messageMemoryID(m.TenantID, m.Name, m.CorrelationKey, m.MessageID), rowKey(nil).num(message))
	t.overlay.put(t.key(tableMessageMemoryExpiry).num(m.Expiry).num(message), nil)
}

// IndexFirstMessage makes a message the first of its name and correlation key, unless there is one.
func (t *Tables) IndexFirstMessage(message int64, m *record.MessageMemory) {
	if t.FirstMessage(m.TenantID, m.Name, m.CorrelationKey) == 0 {
		t.overlay.put(t.messageMemoryID(m.TenantID, m.Name, m.CorrelationKey, ""), rowKey(nil).num(message))
	}
}

// PutMessageMemory writes what is remembered of a message; its expiry stays.
func (t *Tables) PutMessageMemory(message int64, m *record.MessageMemory) {
	t.overlay.put(t.key(tableMessageMemory).num(message), t.overlay.encode(m))
}

// DeleteMessageMemory forgets a message.
func (t *Tables) DeleteMessageMemory(message int64) {
	m := t.MessageMemory(message)
	if m == nil {
		return
	}
	if m.Indexed && t.FirstMessage(m.TenantID, m.Name, m.CorrelationKey) == message {
		t.overlay.remove(t.messageMemoryID(m.TenantID, m.Name, m.CorrelationKey, ""))
	}
	t.overlay.remove(t.messageMemoryID(m.TenantID, m.Name, m.CorrelationKey, m.MessageID))
	t.overlay.remove(t.key(tableMessageMemoryExpiry).num(m.Expiry).num(message))
	t.overlay.remove(t.key(tableMessageMemory).num(message))
}
