package wire

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"slices"
	"sync/atomic"

	"golang.org/x/net/http/httpguts"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
)

// NotSent marks the error of a request that provably did not reach its counterpart. [Call] also uses it for a 429, whose cause is
// *sdk.Busy. It proves nothing about earlier requests. Every other error leaves the outcome unknown.
type NotSent struct{ Cause error }

// Error gives the cause.
func (e NotSent) Error() string { return e.Cause.Error() }

// Unwrap gives the cause.
func (e NotSent) Unwrap() error { return e.Cause }

// IsNotSent reports whether an error is a [NotSent], or wraps one.
func IsNotSent(err error) bool { return errors.As(err, &NotSent{}) }

// Do sends one request with its trace. The error is [NotSent] only if no byte of the request can have left.
//
// A request may have left as soon as it has had a connection, whatever the error: net/http writes in the background, and returns only
// the error of its last attempt. It reports a connection after the TLS handshake and after a proxy has opened its tunnel. For plain
// HTTP, the connection to the proxy counts. A custom transport may report nothing, so silence is no proof.
//
// Do follows no redirect, because the outcome of the second request would be mistaken for that of the first.
func Do(client *http.Client, r *http.Request) (*http.Response, error) {
	// net/http rejects both before it reports anything.
	if err := cmp.Or(r.Context().Err(), validateHeader(r.Header)); err != nil {
		return nil, NotSent{err}
	}
	var connecting, connected atomic.Bool
	r = r.WithContext(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{
		GetConn: func(string) { connecting.Store(true) },
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	}))
	sdk.SendOnce(r)
	direct := *client
	direct.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := trace.Do(&direct, r)
	if err != nil && !connected.Load() && (connecting.Load() || sdk.IsBusy(err)) { // Busy comes from the hub's own limits.
		return nil, NotSent{err}
	}
	return response, err
}

func validateHeader(header http.Header) error {
	isInvalid := func(value string) bool { return !httpguts.ValidHeaderFieldValue(value) }
	for name, values := range header {
		if !httpguts.ValidHeaderFieldName(name) || slices.ContainsFunc(values, isInvalid) {
			return fmt.Errorf("the header %q has a character that HTTP does not allow, such as a line break", name)
		}
	}
	return nil
}
