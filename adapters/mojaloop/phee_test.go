package mojaloop_test

import (
	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/phee"
)

// The tests of the adapter run with package phee, as a hub does. They cannot import it, because it imports their package.
func init() { mojaloop.TheFallback, mojaloop.AllHandlers = phee.Fallback{}, phee.Handlers }
