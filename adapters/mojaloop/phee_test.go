package mojaloop_test

import (
	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/internal/phee/dfsp"
)

// The tests of the adapter run with package dfsp, as a hub does. They cannot import it, because it imports their package.
func init() { mojaloop.TheFallback, mojaloop.AllHandlers = dfsp.Fallback{}, dfsp.Handlers }
