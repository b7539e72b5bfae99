package darajasim

import (
	"net/http"
	"strings"

	"github.com/payhub/payhub/internal/sim"
)

// InternalError is a kind of fault: the request is not executed, and gets the error code of a duplicate with another message.
const InternalError = "internal-error"

// System describes the simulator to a sim.Front.
func System() sim.System {
	return sim.System{
		Name: "mpesa",
		Operations: map[string][]string{
			"payout":     {sim.Busy, sim.Unauthorized, sim.Forbidden, InternalError},
			"refund":     {sim.Busy, sim.Unauthorized, sim.Forbidden, InternalError},
			"collect":    {sim.Busy, sim.Unauthorized},
			"query":      {sim.Busy, sim.Unauthorized, sim.Lagging},
			"other":      {sim.Busy, sim.Unauthorized},
			"token":      nil,
			sim.Callback: nil,
		},
		Operation: operationOf,
	}
}

func operationOf(r *http.Request) string {
	switch api, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/mpesa"), "/v"); api {
	case "/b2c":
		return "payout"
	case "/reversal":
		return "refund"
	case "/stkpush":
		return "collect"
	case "/stkpushquery", "/transactionstatus":
		return "query"
	case "/oauth":
		return "token"
	}
	return "other"
}

// CallBackThrough sets the transport of callbacks. Call it before the first request.
func (s *Simulator) CallBackThrough(transport http.RoundTripper) { s.client.Transport = transport }
