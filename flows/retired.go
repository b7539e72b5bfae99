package flows

// The process ids of the flows without legs that earlier releases deployed. Stored payments still run on them, and a tenant may bind
// the version that its hub has.
const (
	LocalTransfer            = "local-transfer"
	MojaloopTransfer         = "mojaloop-transfer"
	MojaloopIncomingTransfer = "mojaloop-incoming-transfer"
	MojaloopExchangeRate     = "mojaloop-exchange-rate"
	MojaloopExchangeReserve  = "mojaloop-exchange-reserve"
	GSMATransfer             = "mobile-gsma-transfer"
	MPESACollection          = "mobile-mpesa-collection"
)
