package mtnsim

import (
	"net/http"
	"path"
	"strings"

	"github.com/payhub/payhub/internal/sim"
)

// System describes the simulator to a sim.Front.
func System() sim.System {
	return sim.System{
		Name: "mtn",
		Operations: map[string][]string{
			"payout":     {sim.Forbidden},
			"refund":     {sim.Forbidden},
			"collect":    {sim.Forbidden},
			"query":      {sim.Lagging},
			"other":      nil,
			"token":      nil,
			sim.Callback: nil,
		},
		Operation: operationOf,
	}
}

func operationOf(r *http.Request) string {
	switch last := path.Base(r.URL.Path); {
	case last == "transfer":
		return "payout"
	case last == "requesttopay":
		return "collect"
	case last == "refund", last == "token":
		return last
	case strings.Contains(r.URL.Path, "/account"):
		return "other"
	}
	return "query"
}

// CallBackThrough sets the transport of callbacks. Call it before the first request.
func (s *Simulator) CallBackThrough(transport http.RoundTripper) { s.client.Transport = transport }
