//go:build integration || slow

package badday

import "time"

const (
	second = time.Second
	minute = time.Minute
)

var (
	toMPESA     = way{payout, Amber, mpesa}
	toBank      = way{payout, Cobalt, bank}
	toMojaloop  = way{transfer, Jade, mojaloop}
	insideAmber = way{transfer, Amber, Amber}
)
