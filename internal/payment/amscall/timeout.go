package amscall

import (
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// Timeout bounds one call of an account system: a quarter more than its adapter gives one request, and at least 10 seconds.
func Timeout(system ams.System) time.Duration {
	return max(10*time.Second, system.Capabilities().RequestTimeout/4*5)
}
