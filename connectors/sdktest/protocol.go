package sdktest

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"
)

// Protocol describes a target's protocol in data, for connectors that are tested over the wire; see [Protocol.API].
// Where it says {key}, the idempotency key stands.
type Protocol struct {
	Send    SendRequest     `json:"send"`
	Ask     AskRequest      `json:"ask"`
	Read    AskRequest      `json:"read"`    // in place of send and ask, for a read-only connector; {key} is optional
	Done    json.RawMessage `json:"done"`    // the body of the answer to both
	Unknown int             `json:"unknown"` // the status for a key that was never used; default 404
	// WithoutKeys is for [Subject.AtMostOnce]. The protocol then needs only Send and Done.
	WithoutKeys bool `json:"-"`
}

// SendRequest is the request that changes something. Its key is in a header, in a field of the JSON body, or at {key} in
// the path.
type SendRequest struct {
	Method    string `json:"method"`
	Path      string `json:"path"`
	KeyHeader string `json:"keyHeader"`
	KeyField  string `json:"keyField"`
}

// AskRequest is the question about an earlier request; its path has {key}, or its query names it with {key}.
type AskRequest struct {
	Method string `json:"method"`
	Path   string `json:"path"`
}

const keyPlace = "{key}"

// API is the protocol for [NewTarget].
func (p Protocol) API() (API, error) {
	reads := p.Read != AskRequest{}
	switch {
	case reads && (p.Read.Method == "" || p.Read.Path == "" || len(p.Done) == 0 || p.Send != SendRequest{}):
		return API{}, errors.New("read needs method, path and done, and excludes send")
	case reads:
		p.Send = SendRequest{Method: p.Read.Method, Path: p.Read.Path}
		if !strings.Contains(p.Read.Path, keyPlace) {
			p.Done = json.RawMessage(strings.ReplaceAll(string(p.Done), keyPlace, ""))
		}
	case p.WithoutKeys && (p.Send.Method == "" || p.Send.Path == "" || len(p.Done) == 0):
		return API{}, errors.New("a target without keys needs send with method and path, and done")
	case p.WithoutKeys:
	case p.Send.Method == "" || p.Send.Path == "" || p.Ask.Method == "" || p.Ask.Path == "":
		return API{}, errors.New("a protocol needs send and ask, each with method and path")
	case p.Send.KeyHeader == "" && p.Send.KeyField == "" && !strings.Contains(p.Send.Path, keyPlace):
		return API{}, errors.New("send has no key: name its keyHeader or keyField, or put {key} into the path")
	case !strings.Contains(p.Ask.Path, keyPlace):
		return API{}, errors.New("ask has no {key} in its path")
	case !strings.Contains(string(p.Done), keyPlace):
		return API{}, errors.New("done has no {key}: a connector could not match a response to its request")
	}
	unknown := p.Unknown
	if unknown == 0 {
		unknown = http.StatusNotFound
	}
	return API{
		Send: p.Send.read,
		Ask: func(r *http.Request, _ []byte) (string, bool) {
			return keyIn(p.Ask.Path, r.URL.RequestURI(), r.Method == p.Ask.Method)
		},
		Done: func(w http.ResponseWriter, key string) {
			text, _ := json.Marshal(key) // a text always marshals
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write([]byte(strings.ReplaceAll(string(p.Done), keyPlace, string(text[1:len(text)-1])))) // the caller is gone when this fails
		},
		Unknown: func(w http.ResponseWriter, _ string) { w.WriteHeader(unknown) },
	}, nil
}

// read recognises the request and finds its key.
func (s SendRequest) read(r *http.Request, body []byte) (key string, ok bool) {
	key, ok = keyIn(s.Path, r.URL.RequestURI(), r.Method == s.Method)
	switch {
	case !ok:
		return "", false
	case s.KeyHeader != "":
		return r.Header.Get(s.KeyHeader), true
	case s.KeyField != "":
		var fields map[string]json.RawMessage
		if err := json.Unmarshal(body, &fields); err != nil {
			return "", true
		}
		var text string
		if err := json.Unmarshal(fields[s.KeyField], &text); err != nil {
			return string(fields[s.KeyField]), true
		}
		return text, true
	}
	return key, true
}

// keyIn compares a path with its pattern and gives what stands for {key}.
func keyIn(pattern, path string, sameMethod bool) (key string, ok bool) {
	before, after, has := strings.Cut(pattern, keyPlace)
	if !has {
		return "", sameMethod && pattern == path
	}
	if !sameMethod || len(path) < len(before)+len(after) || !strings.HasPrefix(path, before) || !strings.HasSuffix(path, after) {
		return "", false
	}
	key, err := url.PathUnescape(path[len(before) : len(path)-len(after)])
	return key, err == nil && key != "" && !strings.Contains(key, "/")
}
