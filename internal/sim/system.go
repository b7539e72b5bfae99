package sim

import (
	"maps"
	"net/http"
	"slices"

	"github.com/payhub/payhub/internal/sim/simhub"
)

// System is a simulated system that is reached over HTTP, as its faults see it.
type System struct {
	// Name stands for it in targets: gsma/transfer.
	Name string
	// Operations are what can be asked of it, each with the kinds of faults that the simulator makes itself. What every request can
	// suffer comes on top. A system that calls back has Callback, too.
	Operations map[string][]string
	// Operation says which one a request is.
	Operation func(*http.Request) string
}

// Callback is the operation of a system that calls back by itself.
const Callback = "callback"

// Kinds of faults that every System has. A simulator that lists one among its own kinds responds in its provider's format instead.
const (
	// Latency delays a request or a callback. It adds to any other fault.
	Latency = "latency"
	// Refused closes the connection without executing the request. See Faults.Listener.
	Refused = "connection-refused"
	// Hang neither executes the request nor responds.
	Hang = "hang"
	// BadRequest responds with an empty 400.
	BadRequest = "bad-request"
	// Unauthorized rejects the credential or the token.
	Unauthorized = "unauthorized"
	// Forbidden reports a missing permission.
	Forbidden = "forbidden"
	// Busy responds with 429.
	Busy = "busy"
)

// Lagging is a kind that simulators list for their queries: the query does not find an operation that exists.
const Lagging = "lagging"

// rejections are the HTTP statuses of the faults that respond without executing the request.
var rejections = map[string]int{
	BadRequest:         http.StatusBadRequest,
	Unauthorized:       http.StatusUnauthorized,
	Forbidden:          http.StatusForbidden,
	Busy:               http.StatusTooManyRequests,
	simhub.Unavailable: http.StatusServiceUnavailable,
}

// What a request suffers before or after the simulator, whatever it is, and a callback on its way. The words are the simulated
// Mojaloop scheme's.
var (
	requestKinds = []string{
		simhub.Slow, simhub.Unanswered, simhub.Unavailable, simhub.Double, Latency, Refused, Hang, BadRequest, Unauthorized, Forbidden, Busy,
	}
	callbackKinds = []string{simhub.Late, simhub.Double, simhub.Lost, simhub.Reordered, Latency}
)

// names are the operations, sorted.
func (s System) names() []string { return slices.Sorted(maps.Keys(s.Operations)) }

// kinds are those that an operation can have; "*" is every operation.
func (s System) kinds(operation string) (all []string) {
	if operation == "*" {
		for _, name := range s.names() {
			for _, kind := range s.kinds(name) {
				if !slices.Contains(all, kind) {
					all = append(all, kind)
				}
			}
		}
		return all
	}
	own, known := s.Operations[operation]
	switch {
	case !known:
		return nil
	case operation == Callback:
		return callbackKinds
	}
	shared := slices.DeleteFunc(slices.Clone(requestKinds), func(kind string) bool { return slices.Contains(own, kind) })
	return append(shared, own...)
}
