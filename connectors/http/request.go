package http

import (
	"encoding/json"
	nethttp "net/http"
	"strings"
)

// Request is what a task's input says.
type Request struct {
	Method          string            `json:"method" label:"Method" enum:"GET,HEAD,POST,PUT,PATCH,DELETE" ignoreCase:"true" default:"GET" doc:"The HTTP method."`
	URL             string            `json:"url" label:"URL" required:"true" pattern:"^(https?://|\\{\\{secrets\\.)" secret:"true" doc:"An http:// or https:// URL."`
	Headers         map[string]string `json:"headers" label:"Headers" secret:"true" scalars:"true" doc:"Request headers."`
	QueryParameters map[string]string `json:"queryParameters" label:"Query parameters" secret:"true" scalars:"true" doc:"Added to the URL."`
	Body            json.RawMessage   `json:"body" label:"Body" secret:"true" doc:"JSON, a form, or a string to send as it is."`
	Authentication  Authentication    `json:"authentication" label:"Authentication" doc:"Credentials for the request."`

	TimeoutSeconds           int `json:"readTimeoutInSeconds" label:"Time-out (s)" min:"0" max:"300" default:"20" doc:"For the whole call."`
	ConnectionTimeoutSeconds int `json:"connectionTimeoutInSeconds" label:"Connection time-out (s)" doc:"The default of the read timeout."`

	IgnoreNullValues bool `json:"ignoreNullValues" label:"Ignore null values" doc:"Leaves null fields out of the body."`
	StoreResponse    bool `json:"storeResponse" label:"Store the response" doc:"Not implemented: true raises an incident."`

	// IdempotencyHeader names the header that carries the job's key. Idempotent says that the service honours it.
	IdempotencyHeader string `json:"idempotencyHeader" label:"Header of the idempotency key" default:"Idempotency-Key" doc:"Carries a key that is the same for every attempt of this task."`
	Idempotent        bool   `json:"idempotent" label:"The service honours the key" doc:"If set, a POST whose response was lost is retried with the same key."`

	// StatusRequest asks what became of a request whose answer was lost.
	StatusRequest *StatusRequest `json:"statusRequest" label:"Status request" doc:"Must return 2xx if the request was executed, and 404 if the service has no record of it. Called after a lost response, and before a non-idempotent POST or PATCH. A 404 after a lost response leaves that request's outcome unknown."`
}

// StatusRequest is a GET that tells whether a request was carried out. {{key}} in its URL stands for the idempotency key.
type StatusRequest struct {
	URL     string            `json:"url" label:"URL" required:"true" secret:"true" doc:"May have {{key}} for the idempotency key."`
	Headers map[string]string `json:"headers" label:"Headers" secret:"true" scalars:"true"`
}

func (r Request) method() string {
	if r.Method == "" {
		return nethttp.MethodGet
	}
	return strings.ToUpper(r.Method)
}

// changes says whether the request may have an effect.
func (r Request) changes() bool {
	return r.method() != nethttp.MethodGet && r.method() != nethttp.MethodHead
}

// asksFirst says whether the status request goes before every sending: the service knows best what a killed worker has sent.
func (r Request) asksFirst() bool { return !r.repeatable() && r.StatusRequest != nil }

// repeatable says whether sending the request twice has the effect of sending it once (RFC 9110 §9.2.2, or the service says so).
func (r Request) repeatable() bool {
	switch r.method() {
	case nethttp.MethodPost, nethttp.MethodPatch:
		return r.Idempotent
	}
	return true
}
