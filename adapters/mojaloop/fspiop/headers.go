package fspiop

import (
	"net/http"
	"time"
)

// The names of the API's headers (§3.2.1). HTTP does not mind their case; signatures' protected headers do.
const (
	HeaderSource      = "FSPIOP-Source"
	HeaderDestination = "FSPIOP-Destination"
	HeaderProxy       = "FSPIOP-Proxy"
	HeaderSignature   = "FSPIOP-Signature"
	HeaderURI         = "FSPIOP-URI"
	HeaderMethod      = "FSPIOP-HTTP-Method"
	HeaderEncryption  = "FSPIOP-Encryption"
)

// The largest messages (§3.2.1, Table 1), in bytes.
const (
	MaxHeaderBytes = 64 << 10
	MaxBodyBytes   = 5 << 20
)

// Headers are a message's headers as far as they are understood.
type Headers struct {
	// Version is that of the body; Accept the one to answer in, zero for PUT and PATCH.
	Version, Accept Version
	// Source and Destination are FSP ids; Destination is "" when the sender does not know it, Proxy "" when there is none.
	Source, Destination, Proxy string
	Date                       time.Time
	// TraceParent and TraceState are to be passed on, and mean nothing to us.
	TraceParent, TraceState string
	// Signed tells that there is a signature; package jws checks it.
	Signed bool
}

// CheckHeaders reads the headers of a request or callback of a resource. supported are the versions that we speak. The error is the
// first problem: 3104 headers too large, 3102 one is missing, 3101 one is malformed, 3001 no common version. The description names
// the header in lower case.
func CheckHeaders(method string, resource Resource, h http.Header, supported []Version) (Headers, *Error) {
	var out Headers
	if headerBytes(h) > MaxHeaderBytes {
		return out, NewError(CodeTooLargePayload, "the headers are larger than 64 KiB")
	}
	var problem *Error
	if out.Version, problem = ParseContentType(h.Get("Content-Type"), resource, supported); problem != nil {
		return out, problem
	}
	if out.Date, problem = parseDate(h.Get("Date")); problem != nil {
		return out, problem
	}
	out.Source, out.Destination, out.Proxy = h.Get(HeaderSource), h.Get(HeaderDestination), h.Get(HeaderProxy)
	if out.Source == "" {
		return out, NewError(CodeMissingElement, "the header fspiop-source is missing")
	}
	if !IsFSPID(out.Source) {
		return out, NewError(CodeValidation, "the header fspiop-source has more than 32 characters")
	}
	if out.Destination != "" && !IsFSPID(out.Destination) {
		return out, NewError(CodeValidation, "the header fspiop-destination has more than 32 characters")
	}
	if method != http.MethodPut && method != http.MethodPatch {
		if out.Accept, problem = Negotiate(h.Get("Accept"), resource, supported); problem != nil {
			return out, problem
		}
	}
	out.TraceParent, out.TraceState = h.Get("Traceparent"), h.Get("Tracestate")
	out.Signed = h.Get(HeaderSignature) != ""
	return out, nil
}

func parseDate(value string) (time.Time, *Error) {
	if value == "" {
		return time.Time{}, NewError(CodeMissingElement, "the header date is missing")
	}
	t, err := http.ParseTime(value)
	if err != nil {
		return t, NewError(CodeMalformedSyntax, "the header date is not a date such as Tue, 15 Nov 1994 08:12:31 GMT")
	}
	return t, nil
}

func headerBytes(h http.Header) (n int) {
	for name, values := range h {
		for _, value := range values {
			n += len(name) + len(value) + len(": \r\n")
		}
	}
	return n
}

// SetHeaders writes the headers of a message that we send: Content-Type, Date, source and destination ("" = unknown), and Accept for
// methods that have it. What was signed before does not hold after it: sign last.
func SetHeaders(h http.Header, method string, resource Resource, version Version, source, destination string, now time.Time) {
	h.Set("Content-Type", ContentType(resource, version))
	h.Set("Date", FormatDate(now))
	h.Set(HeaderSource, source)
	if destination != "" {
		h.Set(HeaderDestination, destination)
	} else {
		h.Del(HeaderDestination)
	}
	if method == http.MethodPut || method == http.MethodPatch {
		h.Del("Accept")
		return
	}
	h.Set("Accept", ContentType(resource, version))
}
