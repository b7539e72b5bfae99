package record

// The intents of a MessageMemory.
const (
	MessageMemoryPublish    Intent = iota // command: publish a message, unless its id is remembered
	MessageMemoryRemembered               // the id is remembered from now on
	MessageMemoryTaken                    // an instance took the message or was started by it
	MessageMemoryWithdraw                 // command: nobody shall take it any more
	MessageMemoryForget                   // command: it has been remembered for long enough
	MessageMemoryForgotten                // the id is forgotten
)

var messageMemoryIntents = []string{"PUBLISH", "REMEMBERED", "TAKEN", "WITHDRAW", "FORGET", "FORGOTTEN"}

// MessageMemory is what is remembered of a message that was published with memory: that it was, and who got it. It
// outlives the message. The record's key is the message. Publish and Withdraw are answered with a MessageOutcome.
type MessageMemory struct {
	Name           string `json:"name"`
	CorrelationKey string `json:"correlationKey"`
	MessageID      string `json:"messageId"`
	TenantID       string `json:"tenantId"`
	Expiry         int64  `json:"expiry"` // ms since the epoch
	// ProcessInstanceKeys took the message, StartedKeys were started by it; of TAKEN only the new ones.
	ProcessInstanceKeys []int64 `json:"processInstanceKeys"`
	StartedKeys         []int64 `json:"startedKeys"`

	// TimeToLive, Memory (after it) and Variables are those of PUBLISH; the times are milliseconds.
	TimeToLive int64    `json:"-"`
	Memory     int64    `json:"-"`
	Variables  Document `json:"-"`

	// Receipt came with data format 2. A message with one is delivered only to an instance that waits for it.
	// Of the TAKEN events, the first has it. See CorrelateRequest in engine.proto for it and the fields that follow.
	Receipt          Document `json:"variables,omitempty"`
	Indexed          bool     `json:"-"`
	JournalName      string   `json:"-"`
	JournalVariables Document `json:"-"`
}

// HasReceipt reports whether the message has a receipt.
func (v *MessageMemory) HasReceipt() bool { return v.Receipt.Len() > 0 }

// ValueType implements Value.
func (*MessageMemory) ValueType() ValueType { return MessageMemoryValue }

// Fields implements Value.
func (v *MessageMemory) Fields(c *Codec) {
	if c.head(v.HasReceipt()) {
		v.Receipt.fields(c)
		c.Bool(&v.Indexed)
		c.String(&v.JournalName)
		v.JournalVariables.fields(c)
	}
	c.String(&v.Name)
	c.String(&v.CorrelationKey)
	c.String(&v.MessageID)
	tenant(c, &v.TenantID)
	c.Int(&v.Expiry)
	c.Ints(&v.ProcessInstanceKeys)
	c.Ints(&v.StartedKeys)
	c.Int(&v.TimeToLive)
	c.Int(&v.Memory)
	v.Variables.fields(c)
}
