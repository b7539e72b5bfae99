package record

// The intents of CreatedOnce.
const (
	CreatedOnceCreate   Intent = iota // command: start an instance unless the idempotency key is known
	CreatedOnceCreated                // the key was new and an instance was started
	CreatedOnceRepeated               // answer only: the key is known, its first answer again
	CreatedOnceEnded                  // the instance of the key has ended
	CreatedOnceExpire                 // command: forget the key, its retention is over
	CreatedOnceExpired                // the key is forgotten
	CreatedOnceExtended               // response only: CREATED, and the command's extras were applied
	CreatedOnceKept                   // the key's expiry was postponed; came with data format 3
)

// The intents with which the home partition of a key moves its instance to a target partition. They came with data format 5.
const (
	CreatedOnceMoving   Intent = CreatedOnceKept + 1 + iota // the home has chosen a target; as a response: repeat the command later
	CreatedOnceStart                                        // command to the target: start the instance
	CreatedOnceConfirm                                      // command to the home: the target has started it
	CreatedOnceMoved                                        // the key points to the instance
	CreatedOnceDecline                                      // command to the home: the target has not started it, and never will
	CreatedOnceRelease                                      // command to the home: the key has expired at the target
	CreatedOnceReleased                                     // the home has deleted the pointer
)

var createdOnceIntents = []string{
	"CREATE", "CREATED", "REPEATED", "ENDED", "EXPIRE", "EXPIRED", "EXTENDED", "KEPT",
	"MOVING", "START", "CONFIRM", "MOVED", "DECLINE", "RELEASE", "RELEASED",
}

// The states of an instance that was created once.
const (
	InstanceActive     = "ACTIVE"
	InstanceCompleted  = "COMPLETED"
	InstanceTerminated = "TERMINATED"
	InstanceBound      = "BOUND"  // known by a key that was bound to it, or by a moved key's pointer: query its own partition
	InstanceMoving     = "MOVING" // the target has not reported yet, so the instance may or may not exist
)

// CreatedOnce is an idempotency key (tenant, API, caller's id) and the instance it made. It
// outlives the instance, so that a repeat gets the first answer and Lookup can tell the end.
type CreatedOnce struct {
	TenantID             string   `json:"tenantId"` // the payment's tenant, part of the idempotency key
	API                  string   `json:"api"`
	IdempotencyKey       string   `json:"idempotencyKey"`
	BodyHash             []byte   `json:"bodyHash"`
	BpmnProcessID        string   `json:"bpmnProcessId"`
	Version              int32    `json:"version"`
	ProcessDefinitionKey int64    `json:"processDefinitionKey"`
	ProcessInstanceKey   int64    `json:"processInstanceKey"`
	State                string   `json:"state"`
	CreatedAt            int64    `json:"createdAt"` // ms since the epoch
	EndedAt              int64    `json:"endedAt"`   // ms since the epoch, -1 while active
	Expiry               int64    `json:"expiry"`    // ms since the epoch
	Variables            Document `json:"variables"` // of the root scope: of the command, then at the end; while the instance runs they are its own

	Extras CreateExtras `json:"-"` // of the command; never stored
	Move   Move         `json:"-"` // came with data format 5
}

// Move describes the move of a new instance from the home partition of its key to an added partition.
type Move struct {
	// Target is the added partition, or 0 for no move. In a CREATE command it is the gateway's proposal, and the only field that is set.
	Target int32
	// RequestID is the caller that waits at the home for the target's report.
	RequestID uint64
	// RestoredAt is the home's last restore at the time when it chose the target, in ms since the epoch; 0 if there was none.
	RestoredAt int64
}

func (m *Move) fields(c *Codec) {
	c.Int32(&m.Target)
	c.Uint(&m.RequestID)
	c.Int(&m.RestoredAt)
}

// OnceName joins the parts of an idempotency key into the string that chooses its partitions.
func OnceName(tenant, api, key string) string { return tenant + "\x00" + api + "\x00" + key }

// ValueType implements Value.
func (*CreatedOnce) ValueType() ValueType { return CreatedOnceValue }

// Fields implements Value.
func (v *CreatedOnce) Fields(c *Codec) {
	moves := v.Move != Move{}
	if c.head(moves || !v.Extras.IsZero()) {
		if c.head(moves) {
			v.Move.fields(c)
		}
		v.Extras.fields(c)
	}
	tenant(c, &v.TenantID)
	c.String(&v.API)
	c.String(&v.IdempotencyKey)
	c.Blob(&v.BodyHash)
	c.String(&v.BpmnProcessID)
	c.Int32(&v.Version)
	c.Int(&v.ProcessDefinitionKey)
	c.Int(&v.ProcessInstanceKey)
	c.String(&v.State)
	c.Int(&v.CreatedAt)
	c.Int(&v.EndedAt)
	c.Int(&v.Expiry)
	v.Variables.fields(c)
}

// RestoreAPI is a namespace of idempotency keys that the engine reserves. A lookup of any key in it describes the last restore as an
// instance that was created when the backup was taken, and that ended when it was restored. It finds nothing if there was no restore.
const RestoreAPI = "payhub.restore"
