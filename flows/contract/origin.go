package contract

// Entrance is the way by which a payment has entered the hub.
type Entrance string

// The entrances.
const (
	EntranceAPI      Entrance = "api"      // /v1
	EntranceChannel  Entrance = "channel"  // /channel and the GSMA routes
	EntranceBatch    Entrance = "batch"    // a row of a batch
	EntranceRail     Entrance = "rail"     // a report of a rail, or a scheme's transfer
	EntranceFlow     Entrance = "flow"     // a start or a repeat
	EntranceOperator Entrance = "operator" // an operator's refund, assignment or correction
)

// PaymentOrigin says where a payment comes from. Only the tenant that has ordered the payment sees it.
type PaymentOrigin struct {
	// Entrance is empty if an earlier release has accepted the payment.
	Entrance Entrance `json:"entrance,omitempty"`
	// Caller is the key, user, rail or flow that has ordered it.
	Caller  string `json:"caller,omitempty"`
	BatchID string `json:"batchId,omitempty"`
	// ParentID is the payment whose flow has started this one, and StartName is the name of that start.
	ParentID  string `json:"parentId,omitempty"`
	StartName string `json:"startName,omitempty"`
}
