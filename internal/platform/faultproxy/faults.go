package faultproxy

import (
	"io"
	"net/http"
	"slices"
	"strings"
)

// Fault is what an adapter gets in place of its provider's response.
type Fault struct {
	// Name continues "the adapter got".
	Name string
	// status is 0 for a connection that is closed.
	status          int
	mediaType, body string
}

const (
	jsonType = "application/json"
	htmlType = "text/html"
	page     = "<html><body><h1>The service is not available</h1></body></html>"
)

// WriteFaults are those that can follow a request which was executed, because a gateway in front of the provider has failed.
var WriteFaults = []Fault{
	{"HTTP 500", http.StatusInternalServerError, jsonType, `{"message":"Internal error"}`},
	{"HTTP 502", http.StatusBadGateway, htmlType, page},
	{"HTTP 503", http.StatusServiceUnavailable, jsonType, `{"message":"Try again later"}`},
	{"an HTML page with HTTP 200", http.StatusOK, htmlType, page},
	{Name: "no response"},
	{"HTTP 429", http.StatusTooManyRequests, jsonType, `{"message":"Too many requests"}`},
}

// ReadFaults add the page of a gateway that has lost its route, which an adapter may mistake for "not found".
var ReadFaults = slices.Concat(WriteFaults, []Fault{{"an HTML page with HTTP 404", http.StatusNotFound, htmlType, page}})

func (f Fault) response(r *http.Request) (*http.Response, error) {
	if f.status == 0 {
		return nil, errDropped
	}
	return &http.Response{
		StatusCode: f.status, Status: http.StatusText(f.status), ProtoMajor: 1, ProtoMinor: 1, Request: r,
		Header: http.Header{"Content-Type": {f.mediaType}}, Body: io.NopCloser(strings.NewReader(f.body)), ContentLength: int64(len(f.body)),
	}, nil
}

// maxRequests bounds the requests of one call that Sweep fails, for an adapter that polls its provider.
const maxRequests = 8

// Sweep calls try with plans that let each fault hit each request of a call, because the kit cannot know which of them moves the money.
// try makes the call, and returns its exchanges. The first error ends the sweep.
func Sweep(faults []Fault, once bool, try func(Plan) ([]Exchange, error)) error {
	requests := maxRequests
	for _, fault := range faults {
		for after := 0; after < requests; after++ {
			exchanges, err := try(Plan{Fault: fault, After: after, Once: once})
			if err != nil {
				return err
			}
			if !slices.ContainsFunc(exchanges, func(e Exchange) bool { return e.Faulted }) {
				requests = after
			}
		}
	}
	return nil
}

// Failed names the first request whose response was replaced.
func Failed(exchanges []Exchange) string {
	for _, e := range exchanges {
		if e.Faulted {
			return e.Route()
		}
	}
	return "no request"
}
