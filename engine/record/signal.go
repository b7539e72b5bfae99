package record

// The intents of a Signal.
const (
	SignalBroadcast Intent = iota
	SignalBroadcasted
)

var signalIntents = []string{"BROADCAST", "BROADCASTED"}

// Signal is a broadcast to every event that waits for its name. The record's key is the signal, the same in all partitions.
type Signal struct {
	SignalName string   `json:"signalName"`
	Variables  Document `json:"variables"`
	TenantID   string   `json:"tenantId"`
	From       int64    `json:"-"` // of a command that continues a long broadcast: the next subscriber
	Before     int64    `json:"-"` // of such a command: subscriptions from this key on are younger than the signal
	Cascade    int64    `json:"-"` // of a thrown signal: the cascade of the first instance that it starts
	Started    int64    `json:"-"` // the instances that it has started so far
}

// ValueType implements Value.
func (*Signal) ValueType() ValueType { return SignalValue }

// Fields implements Value.
func (v *Signal) Fields(c *Codec) {
	c.String(&v.SignalName)
	v.Variables.fields(c)
	tenant(c, &v.TenantID)
	c.Int(&v.From)
	c.Int(&v.Before)
	c.Int(&v.Cascade)
	c.Int(&v.Started)
}
