package http

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	nethttp "net/http"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

// maxBody bounds a response's body. A larger one fails the job, because a part of it could be taken for the whole.
const maxBody = 16 << 20

var errTooLarge = fmt.Errorf("the response's body is larger than %d MiB", maxBody>>20)

// output is a task's result.
type output struct {
	Status  int             `json:"status" doc:"The HTTP status."`
	Headers map[string]any  `json:"headers" doc:"Response headers, with the first value of each. Set-Cookie is a list."`
	Body    json.RawMessage `json:"body" doc:"A JSON object or array, a string for other content, or null."`
	Reason  string          `json:"reason,omitempty" doc:"The text of the status line."`
}

// read reads a whole response.
func read(response *nethttp.Response) (output, error) {
	out := output{Status: response.StatusCode, Headers: map[string]any{}, Body: json.RawMessage("null")}
	spelled := spellingsOf(response)
	for name, values := range response.Header {
		if out.Headers[spelled(name)] = values[0]; strings.EqualFold(name, "Set-Cookie") {
			out.Headers[spelled(name)] = values
		}
	}
	_, out.Reason, _ = strings.Cut(response.Status, " ")
	raw, err := io.ReadAll(io.LimitReader(response.Body, maxBody+1))
	switch {
	case err != nil:
		return out, errors.New("the body of the " + response.Status + " response was cut off")
	case len(raw) > maxBody:
		return out, errTooLarge
	case len(raw) > 0:
		out.Body = bodyValue(raw, response.Header.Get("Content-Type"))
	}
	return out, nil
}

// bodyValue converts a body to JSON in valid UTF-8, because the engine accepts nothing else.
func bodyValue(raw []byte, contentType string) json.RawMessage {
	charset := charsetOf(contentType)
	if bytes.HasPrefix(raw, []byte("\xfe\xff")) || bytes.HasPrefix(raw, []byte("\xff\xfe")) {
		charset = unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM)
	}
	// Many services declare ISO-8859-1 and send UTF-8.
	if charset != nil && !utf8.Valid(raw) {
		if decoded, err := charset.NewDecoder().Bytes(raw); err == nil {
			raw = decoded
		}
	}
	raw = bytes.ToValidUTF8(raw, []byte("\uFFFD"))
	content := bytes.TrimSpace(bytes.TrimPrefix(raw, []byte("\uFEFF")))
	if len(content) == 0 {
		return json.RawMessage("null")
	}
	if (content[0] == '{' || content[0] == '[') && json.Valid(content) { // Many services mislabel their JSON.
		return content
	}
	text, _ := json.Marshal(string(raw)) // a string always marshals
	return text
}
