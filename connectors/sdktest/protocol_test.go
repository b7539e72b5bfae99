//go:build integration || slow

package sdktest_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdktest"
)

// A protocol in data becomes a target that counts effects per key, wherever the key stands.
func TestAProtocolInDataIsATarget(t *testing.T) {
	for name, c := range map[string]struct{ protocol, method, path, header, body string }{
		"header": {`{"send":{"method":"POST","path":"/transfers","keyHeader":"X-Correlation-ID"},"ask":{"method":"GET","path":"/transfers/{key}/state"},"done":{"ref":"{key}"}}`, "POST", "/transfers", "k 1", `{}`},
		"field":  {`{"send":{"method":"POST","path":"/transfers","keyField":"id"},"ask":{"method":"GET","path":"/transfers/{key}/state"},"done":{"ref":"{key}"}}`, "POST", "/transfers", "", `{"id":"k 1"}`},
		"path":   {`{"send":{"method":"PUT","path":"/transfers/{key}"},"ask":{"method":"GET","path":"/transfers/{key}/state"},"done":{"ref":"{key}"}}`, "PUT", "/transfers/k%201", "", `{}`},
	} {
		t.Run(name, func(t *testing.T) {
			var p sdktest.Protocol
			if err := json.Unmarshal([]byte(c.protocol), &p); err != nil {
				t.Fatal(err)
			}
			api, err := p.API()
			if err != nil {
				t.Fatal(err)
			}
			target, err := sdktest.NewTarget(api)
			if err != nil {
				t.Fatal(err)
			}
			defer target.Close()
			ask := func() string { return exchange(t, "GET", target.URL()+"/transfers/k%201/state", "", "") }
			send := func() string { return exchange(t, c.method, target.URL()+c.path, c.header, c.body) }
			if got := []string{ask(), send(), send(), ask()}; strings.Join(got, " ") != `404 200{"ref":"k 1"} 200{"ref":"k 1"} 200{"ref":"k 1"}` {
				t.Errorf("%v", got)
			}
			if seen := target.Seen(); seen.Effects["k 1"] != 1 || seen.Sends != 2 || seen.Asked != 2 || len(seen.Keys) != 1 {
				t.Errorf("%+v", seen)
			}
		})
	}
}

func exchange(t *testing.T, method, url, key, body string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("X-Correlation-ID", key)
	response, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.Status[:3] + string(text)
}

func TestAProtocolThatCannotWorkIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		`{}`: "needs send and ask",
		`{"send":{"method":"POST","path":"/a"},"ask":{"method":"GET","path":"/a/{key}"},"done":{"x":"{key}"}}`:                "send has no key",
		`{"send":{"method":"POST","path":"/a","keyHeader":"K"},"ask":{"method":"GET","path":"/a"},"done":{"x":"{key}"}}`:      "ask has no {key}",
		`{"send":{"method":"POST","path":"/a","keyHeader":"K"},"ask":{"method":"GET","path":"/a/{key}"},"done":{"x":"done"}}`: "done has no {key}",
	} {
		var p sdktest.Protocol
		if err := json.Unmarshal([]byte(text), &p); err != nil {
			t.Fatal(err)
		}
		if _, err := p.API(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}
