package payment

// RequestStage says how far a request to pay or a refund has come without a transfer. The stages are in order.
type RequestStage int32

// The stages.
const (
	RequestReceived RequestStage = iota + 1
	RequestAwaitsPayer
	RequestDecided
	RequestFinal
)
