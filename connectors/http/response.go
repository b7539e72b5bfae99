package http

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	nethttp "net/http"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

// maxBody is how much of a response becomes variables, and maxMappedBody how much is read with [Options.LikeCamunda].
const (
	maxBody       = 1 << 20
	maxMappedBody = 16 << 20
)

var errTooLarge = fmt.Errorf("the response's body is larger than %d MiB", maxMappedBody>>20)

// output is a task's result. Without [Options.LikeCamunda] it has the form of [Response].
type output struct {
	Status  int             `json:"status" doc:"The HTTP status."`
	Headers map[string]any  `json:"headers" doc:"Response headers, with the first value of each."`
	Body    json.RawMessage `json:"body" doc:"JSON, a string for other content, or null."`

	Reason    string `json:"reason,omitempty" doc:"The text of the status line; only with connectors.http.likeCamunda."`
	Truncated bool   `json:"truncated,omitempty" doc:"The body was longer than 1 MiB and is left out; never with connectors.http.likeCamunda."`
}

// read reads a whole response.
func (c *caller) read(response *nethttp.Response) (output, error) {
	out := output{Status: response.StatusCode, Headers: map[string]any{}, Body: json.RawMessage("null")}
	most, spelled := maxBody, spellingsOf(response)
	for name, values := range response.Header {
		if out.Headers[spelled(name)] = values[0]; c.likeCamunda && strings.EqualFold(name, "Set-Cookie") {
			out.Headers[spelled(name)] = values
		}
	}
	if c.likeCamunda {
		most = maxMappedBody
		_, out.Reason, _ = strings.Cut(response.Status, " ")
	}
	raw, err := io.ReadAll(io.LimitReader(response.Body, int64(most)+1))
	switch {
	case err != nil:
		return out, errors.New("the body of the " + response.Status + " response was cut off")
	case len(raw) > most && c.likeCamunda:
		return out, errTooLarge
	case len(raw) > most:
		out.Truncated = true
	case len(raw) > 0:
		out.Body = c.bodyValue(raw, response.Header.Get("Content-Type"))
	}
	return out, nil
}

// bodyValue converts a body to JSON in valid UTF-8, because the engine accepts nothing else.
func (c *caller) bodyValue(raw []byte, contentType string) json.RawMessage {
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
	mediaType, _, _ := mime.ParseMediaType(contentType) // what cannot be parsed is no JSON type
	mayBeJSON := mediaType == "application/json" || strings.HasSuffix(mediaType, "+json")
	if c.likeCamunda {
		if len(content) == 0 {
			return json.RawMessage("null")
		}
		mayBeJSON = content[0] == '{' || content[0] == '['
	}
	if mayBeJSON && json.Valid(content) {
		return content
	}
	text, _ := json.Marshal(string(raw)) // a string always marshals
	return text
}
