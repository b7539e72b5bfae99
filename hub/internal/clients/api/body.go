package api

import (
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"

	"github.com/payhub/payhub/hub/internal/orders/jsonbody"
)

// readBody reads a body as it is, which is what signatures are about.
func readBody(r *http.Request) ([]byte, *Problem) {
	if t, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || t != "application/json" {
		return nil, problem(http.StatusUnsupportedMediaType, codeFormat, "Content-Type must be application/json")
	}
	if e := r.Header.Get("Content-Encoding"); e != "" && e != "identity" {
		return nil, problem(http.StatusUnsupportedMediaType, codeFormat, "a compressed body is not accepted")
	}
	text, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, jsonbody.MaxSize))
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return nil, problem(http.StatusRequestEntityTooLarge, codeFormat, fmt.Sprintf("the body is larger than %d bytes", jsonbody.MaxSize))
	case err != nil:
		p := problem(http.StatusBadRequest, codeSyntax, "the body could not be read to its end")
		p.cause = err
		return nil, p
	}
	return text, nil
}

// canonical checks that a body is a JSON object and gives it in one spelling: keys sorted, no white space. Two requests with
// the same canonical body are the same request.
func canonical(text []byte) ([]byte, *Problem) {
	canonical, err := jsonbody.Canonical(text)
	if err != nil {
		return nil, problem(http.StatusBadRequest, codeSyntax, "the body "+err.Error())
	}
	return canonical, nil
}
