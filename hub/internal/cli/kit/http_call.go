package kit

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// MaxResponseBytes limits how much of an HTTP response is read.
const MaxResponseBytes = 64 << 20

// HTTPCall is one call of payhub's HTTP API.
type HTTPCall struct {
	Method, Path string
	Header       map[string]string
	Body         any           // sent as JSON; []byte as it is
	Timeout      time.Duration // zero is CallTimeout
	Replayed     *bool         // if not nil, set to whether the response is that of an earlier request
}

// CallHTTP sends the call and decodes the JSON response into answer. A status other than 2xx is a Failure with the server's message.
func (a *App) CallHTTP(ctx context.Context, what string, call HTTPCall, answer any) error {
	var body io.Reader
	if raw, ok := call.Body.([]byte); ok {
		body = bytes.NewReader(raw)
	} else if call.Body != nil {
		encoded, err := json.Marshal(call.Body)
		if err != nil {
			return Failed(what, err.Error(), "")
		}
		body = bytes.NewReader(encoded)
	}
	client, base, err := a.HTTPClient()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(call.Timeout, CallTimeout))
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, call.Method, base+call.Path, body)
	if err != nil {
		return Usage(what, "the address "+a.HTTPAddress+" is wrong: "+err.Error(), "write host:port")
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	for name, value := range call.Header {
		request.Header.Set(name, value)
	}
	response, err := client.Do(request)
	if err != nil {
		return a.ofHTTP(what, err)
	}
	defer response.Body.Close()
	if call.Replayed != nil {
		*call.Replayed = response.Header.Get("X-Idempotency-Replayed") == "true"
	}
	content, err := io.ReadAll(io.LimitReader(response.Body, MaxResponseBytes))
	if err != nil {
		return a.ofHTTP(what, err)
	}
	if response.StatusCode/100 != 2 {
		return responseError{Rejected(what, response.StatusCode, content), call.Path}
	}
	if response.StatusCode == http.StatusNoContent {
		return nil
	}
	if raw, ok := answer.(*[]byte); ok {
		*raw = content
		return nil
	}
	if err := json.Unmarshal(content, answer); err != nil {
		return Failed(what, "the response is not the expected JSON: "+err.Error(), "is --http-address that of a payhub of this version?")
	}
	return nil
}

// responseError is a failure with the path of its request.
type responseError struct {
	error
	path string
}

// Unwrap returns the failure.
func (e responseError) Unwrap() error { return e.error }

// Rejected returns the Failure for a response other than 2xx. It reads the error documents of both payhub and Payment Hub EE.
func Rejected(what string, code int, content []byte) error {
	var document struct {
		ErrorDescription   string `json:"errorDescription"`
		DeveloperMessage   string `json:"developerMessage"`
		DefaultUserMessage string `json:"defaultUserMessage"`
		Error              string `json:"error"`
		Detail             string `json:"detail"`
		Cure               string `json:"cure"`
		Errors             []struct {
			ErrorDescription string `json:"errorDescription"`
		} `json:"errors"`
	}
	text := ""
	if json.Unmarshal(content, &document) == nil {
		for _, candidate := range []string{document.ErrorDescription, document.Error, document.DefaultUserMessage, document.DeveloperMessage, document.Detail} {
			if text == "" {
				text = candidate
			}
		}
		for _, e := range document.Errors {
			if !strings.Contains(text, e.ErrorDescription) {
				text += "; " + e.ErrorDescription
			}
		}
	}
	if text == "" {
		text = strings.Join(strings.Fields(string(content)), " ")
	}
	if strings.HasSuffix(text, "to an HTTPS server.") {
		document.Cure = "it runs with gateway.security.mode mtls: name --cert, --key and --ca"
	}
	f := AsFailure(Failed(what, fmt.Sprintf("%s (HTTP %d)", strings.TrimPrefix(text, "; "), code), document.Cure))
	f.HTTPStatus = code
	return f
}
