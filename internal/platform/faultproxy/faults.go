package faultproxy

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// Fault is what an adapter gets in place of its provider's response.
type Fault struct {
	// Name continues "after".
	Name string
	// status is 0 for a connection that is closed.
	status          int
	mediaType, body string
	// rewrite is set if the adapter gets the provider's own response with a changed body.
	rewrite func(body []byte) []byte
}

func jsonFault(name string, status int, message string) Fault {
	return Fault{Name: name, status: status, mediaType: "application/json", body: `{"message":"` + message + `"}`}
}

func pageFault(name string, status int) Fault {
	return Fault{Name: name, status: status, mediaType: "text/html", body: "<html><body><h1>The service is not available</h1></body></html>"}
}

// WriteFaults are those that can follow a request which was executed, because a gateway in front of the provider has failed.
var WriteFaults = []Fault{
	jsonFault("HTTP 500", http.StatusInternalServerError, "Internal error"),
	pageFault("HTTP 502", http.StatusBadGateway),
	jsonFault("HTTP 503", http.StatusServiceUnavailable, "Try again later"),
	jsonFault("HTTP 504", http.StatusGatewayTimeout, "Endpoint request timed out"),
	pageFault("HTTP 408", http.StatusRequestTimeout),
	pageFault("an HTML page with HTTP 200", http.StatusOK),
	{Name: "no response"},
	jsonFault("HTTP 429", http.StatusTooManyRequests, "Too many requests"),
}

// ReadFaults add the pages of a gateway that has lost its route or blocks the caller, which an adapter may mistake for "not found".
var ReadFaults = slices.Concat(WriteFaults, []Fault{
	pageFault("an HTML page with HTTP 404", http.StatusNotFound), pageFault("an HTML page with HTTP 403", http.StatusForbidden),
})

var statusField = regexp.MustCompile(`(?i)("\w*(?:status|state|result|(?:status|result|response|error|failure|\b)_?code)"\s*:\s*)"[^"]*"`)

// UnlistedStatus replaces each status and code in a JSON response by one that no adapter knows.
var UnlistedStatus = Fault{
	Name:    "an unlisted status",
	rewrite: func(body []byte) []byte { return statusField.ReplaceAll(body, []byte(`$1"UNDER_REVIEW_7"`)) },
}

// OtherCurrency replaces a currency in a response.
func OtherCurrency(own, other string) Fault {
	code := regexp.MustCompile(`\b` + regexp.QuoteMeta(own) + `\b`)
	return Fault{Name: "another currency", rewrite: func(body []byte) []byte { return code.ReplaceAll(body, []byte(other)) }}
}

// wholeNumber matches a number that is a whole value in JSON or XML.
var wholeNumber = regexp.MustCompile(`("\s*:\s*"?|>)(-?[\d.]+)(["<,}\s])`)

// OtherAmount changes the first digit of an amount in a response.
func OtherAmount(amount Amount) Fault {
	change := func(match []byte) []byte {
		if !amount.resembles(string(wholeNumber.FindSubmatch(match)[2])) {
			return match
		}
		changed := slices.Clone(match)
		first := bytes.IndexAny(changed, "123456789")
		changed[first] = '1' + (changed[first]-'0')%9
		return changed
	}
	return Fault{Name: "another amount", rewrite: func(body []byte) []byte { return wholeNumber.ReplaceAllFunc(body, change) }}
}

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
			if !Faulted(exchanges) {
				requests = after
			}
		}
	}
	return nil
}

// Faulted reports whether one of the responses was replaced or withheld.
func Faulted(exchanges []Exchange) bool {
	return slices.ContainsFunc(exchanges, func(e Exchange) bool { return e.Fault != "" })
}

// After prefixes an error with the first fault among the exchanges, if there is one. A rewritten response comes before an unchanged one.
func After(exchanges []Exchange, err error) error {
	at := slices.IndexFunc(exchanges, func(e Exchange) bool { return e.Altered })
	if at < 0 {
		at = slices.IndexFunc(exchanges, func(e Exchange) bool { return e.Fault != "" })
	}
	if err == nil || at < 0 {
		return err
	}
	return fmt.Errorf("after %s at %s, %w", exchanges[at].Fault, exchanges[at].template(), err)
}
