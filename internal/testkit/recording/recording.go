// Package recording reads exchanges that were recorded with real account systems, so that tests can hold the simulators to them.
package recording

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// Exchange is one request with its response.
type Exchange struct {
	Name, Method, Path string
	Request            json.RawMessage
	IdempotencyKey     string
	Status             int
	Answer             json.RawMessage
	// ServedFromCache is the header x-served-from-cache.
	ServedFromCache string
}

// Load reads a file of ../shared/recordings beside the repository. It skips the test if the shared folder is missing.
func Load(t *testing.T, name string) (all []Exchange) {
	t.Helper()
	for _, up := range []string{"../../../.."} {
		if _, err := os.Stat(filepath.Join(up, "shared")); err != nil {
			continue
		}
		text, err := os.ReadFile(filepath.Join(up, "shared", "recordings", name))
		for decoder := json.NewDecoder(bytes.NewReader(text)); err == nil; {
			var e Exchange
			if err = decoder.Decode(&e); err == nil {
				all = append(all, e)
			}
		}
		if !errors.Is(err, io.EOF) {
			t.Fatal(err)
		}
		return all
	}
	t.Skipf("the recordings are not part of the repository; put them at ../shared/recordings/%s to run this test", name)
	return nil
}

// Send serves a request and returns the response.
func Send(handler http.Handler, r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, r)
	return w
}

// Fields decodes a response and keeps the named fields at any depth, as "name" or "parent.name". Numbers become fractions, and
// zero values are dropped, because systems omit them at will.
func Fields(body []byte, names []string) any {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var value any
	if decoder.Decode(&value) != nil {
		return nil
	}
	return keep(value, "", names)
}

func keep(value any, parent string, names []string) any {
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			if v[name] = keep(field, name, names); v[name] == nil || !slices.Contains(names, name) && !slices.Contains(names, parent+"."+name) {
				delete(v, name)
			}
		}
		if len(v) == 0 {
			return nil
		}
	case []any:
		for i := range v {
			v[i] = keep(v[i], parent, names)
		}
		if len(v) == 0 {
			return nil
		}
	case json.Number:
		if n, _ := new(big.Rat).SetString(string(v)); n.Sign() != 0 {
			return n.RatString()
		}
		return nil
	case string, bool:
		if v == "" || v == false {
			return nil
		}
	}
	return value
}
