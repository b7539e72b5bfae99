package api_test

import (
	"encoding/json"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

// The page loads nothing from elsewhere, and its policy would not let it.
func TestThePageOfTheDocs(t *testing.T) {
	h := newHub(t)
	for path, kind := range map[string]string{"/docs": "text/html", "/docs/page.js": "text/javascript", "/docs/page.css": "text/css"} {
		w := httptest.NewRecorder()
		h.mux.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		policy := w.Header().Get("Content-Security-Policy")
		if w.Code != 200 || !strings.HasPrefix(w.Header().Get("Content-Type"), kind) || !strings.HasPrefix(policy, "default-src 'none';") || strings.Contains(policy, "unsafe") {
			t.Errorf("%s: %d %v", path, w.Code, w.Header())
		}
		text := w.Body.String()
		if m := regexp.MustCompile(`(?i)https?://|innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\b|style=|\son\w+=|<script>`).FindString(text); m != "" {
			t.Errorf("%s has %q", path, m)
		}
	}
}

func TestSwaggerUIIsServedWithAndWithoutCompression(t *testing.T) {
	h := newHub(t)
	for _, c := range []struct{ accept, encoding, start string }{{"br, gzip", "gzip", "\x1f\x8b"}, {"gzip;q=0", "", "/*"}, {"", "", "/*"}} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/docs/swagger-ui-bundle.js", nil)
		r.Header.Set("Accept-Encoding", c.accept)
		h.mux.ServeHTTP(w, r)
		if w.Code != 200 || w.Header().Get("Content-Encoding") != c.encoding || !strings.HasPrefix(w.Body.String(), c.start) {
			t.Errorf("Accept-Encoding %q: %d %v %.20q", c.accept, w.Code, w.Header(), w.Body)
		}
	}
}

func TestTheDescriptionInJSON(t *testing.T) {
	w := httptest.NewRecorder()
	newHub(t).mux.ServeHTTP(w, httptest.NewRequest("GET", "/openapi.json", nil))
	var doc struct {
		OpenAPI string         `json:"openapi"`
		Paths   map[string]any `json:"paths"`
	}
	if err := json.Unmarshal(w.Body.Bytes(), &doc); err != nil || doc.OpenAPI != "3.1.0" || len(doc.Paths) != len(served(t).Paths.Map()) {
		t.Errorf("%v %+v", err, doc)
	}
}
