package amscall

import (
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// ErrOtherEffect is why an adapter does not confirm an operation that is in the books, so that an operator looks at them.
var ErrOtherEffect = errors.New("the account system has executed it with another effect than was requested")

// ErrAccountBusy is why an adapter did not send a write within its timeout, although the account system works.
var ErrAccountBusy = errors.New("other postings to the account are queued")

// ErrAccountLocked is why an account system has not executed a write that it will accept later, as during its close of business.
var ErrAccountLocked = errors.New("the account system has locked the account for now")

// Timeout bounds one call of an account system: a quarter more than its adapter gives one request, and at least 10 seconds.
func Timeout(system ams.System) time.Duration {
	return max(10*time.Second, system.Capabilities().RequestTimeout/4*5)
}
