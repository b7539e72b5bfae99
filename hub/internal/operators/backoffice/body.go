package backoffice

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/platform/jsonfield"
	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// maxBody bounds a request's body, in bytes.
const maxBody = 256 << 10

// bodyLimits allow as many values as fit into maxBody. A larger body carries a file, which is one string.
var bodyLimits = jsonlimit.Limits{Depth: 1_000, Items: maxBody / 2, Members: maxBody / 2, Values: maxBody / 2}

// body reads a JSON object into a type and keeps it, to tell a repeat from another request. A field that the type has not is
// refused: a misspelt one would be left out in silence.
func (r *request) read(into any) error { return r.readUpTo(maxBody, into) }

// readUpTo is read with another size limit.
func (r *request) readUpTo(limit int64, into any) error { return r.readWithin(limit, bodyLimits, into) }

// readWithin is read with other limits of size and shape.
func (r *request) readWithin(limit int64, shape jsonlimit.Limits, into any) error {
	if t, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || t != "application/json" {
		return refuse(http.StatusUnsupportedMediaType, "send Content-Type: application/json", "the body must be JSON")
	}
	text, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, limit))
	var large *http.MaxBytesError
	if errors.As(err, &large) {
		return refuse(http.StatusRequestEntityTooLarge, "send a smaller request", "the body is larger than %d bytes", limit)
	}
	if err != nil {
		return wrong("the body could not be read completely")
	}
	if exceeded := shape.Check(text); exceeded != nil {
		return wrong("the body %v", exceeded)
	}
	r.body = text
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return wrong("invalid request body: %s", strings.TrimPrefix(mistake(err, text, into), "json: "))
	}
	if _, err := d.Token(); err != io.EOF {
		return wrong("the body has data after the JSON object")
	}
	return nil
}

// mistake words an error of JSON without the value that it is about.
func mistake(err error, text []byte, into any) string {
	var kind *json.UnmarshalTypeError
	switch {
	case errors.As(err, &kind):
		return fmt.Sprintf("%s must not be a JSON %s", jsonfield.Misfit(text, into), strings.Fields(kind.Value + " value")[0])
	case errors.Is(err, io.EOF):
		return "it is empty"
	case errors.Is(err, io.ErrUnexpectedEOF):
		return "it is truncated"
	}
	return action.Short(err.Error())
}
