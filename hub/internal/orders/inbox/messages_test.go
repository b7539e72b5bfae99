package inbox

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// LookupInstance shows an instance as it was started.
func (f *fakeEngine) LookupInstance(_ context.Context, key int64) (sdk.InstanceView, error) {
	if key < 1 || key > int64(len(f.started)) {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	text, err := json.Marshal(f.started[key-1].Variables)
	return sdk.InstanceView{Instance: sdk.Instance{Key: key}, Variables: text}, err
}

// hand sends a message over HTTP.
func (b *Inbox) hand(method, query, body string) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	b.Messages().ServeHTTP(answer, httptest.NewRequest(method, MessagesPath+query, strings.NewReader(body)))
	return answer
}

func TestMessagesOverHTTP(t *testing.T) {
	text, err := json.Marshal(message())
	if err != nil {
		t.Fatal(err)
	}
	good := string(text)
	for _, c := range []struct {
		what, method, query, body string
		want                      int
	}{
		{"taken", http.MethodPost, "", good, http.StatusAccepted},
		{"taken, and waited for", http.MethodPost, "?wait=10ms", good, http.StatusAccepted},
		{"too long a wait", http.MethodPost, "?wait=1h", good, http.StatusBadRequest},
		{"no wait", http.MethodPost, "?wait=soon", good, http.StatusBadRequest},
		{"read", http.MethodGet, "", good, http.StatusMethodNotAllowed},
		{"nothing", http.MethodPost, "", "", http.StatusBadRequest},
		{"no object", http.MethodPost, "", "[]", http.StatusBadRequest},
		{"a wrong type", http.MethodPost, "", `{"tenant":1}`, http.StatusBadRequest},
		{"a wrong time", http.MethodPost, "", `{"raw":{"receivedAt":"now"}}`, http.StatusBadRequest},
		{"no tenant", http.MethodPost, "", `{"name":"n","key":"k"}`, http.StatusBadRequest},
		{"another tenant", http.MethodPost, "", strings.Replace(good, "greenbank", "nobody", 1), http.StatusNotFound},
		{"too large", http.MethodPost, "", `{"name":"` + strings.Repeat("x", maxBody) + `"}`, http.StatusBadRequest},
	} {
		engine := newFakeEngine()
		b := New(engine, Tenants(func(tenant string) bool { return tenant == "greenbank" }))
		answer := b.hand(c.method, c.query, c.body)
		if answer.Code != c.want || (len(engine.started) == 1) != (c.want == http.StatusAccepted) {
			t.Errorf("%s: %d %s, want %d; %d started", c.what, answer.Code, answer.Body, c.want, len(engine.started))
		}
		var a messageAnswer
		if c.want == http.StatusAccepted && (json.Unmarshal(answer.Body.Bytes(), &a) != nil || a.Instance != 1 || a.Status.Outcome != contract.InboxBuffered) {
			t.Errorf("%s: %s", c.what, answer.Body)
		}
	}
}

func FuzzMessages(f *testing.F) {
	f.Add("", `{"tenant":"greenbank","name":"n","key":"k","variables":{"a":1}}`)
	f.Add("?wait=1ms", `{"tenant":"greenbank","name":"n","aliases":[{"api":"a","key":"k"}]}`)
	f.Fuzz(func(t *testing.T, query, body string) {
		if strings.ContainsAny(query, " \t\r\n\x00") || query != "" && query[0] != '?' || strings.Contains(query, "%") {
			return
		}
		b := New(newFakeEngine())
		r := httptest.NewRequest(http.MethodPost, MessagesPath, strings.NewReader(body))
		if r.URL.RawQuery = strings.TrimPrefix(query, "?"); strings.Contains(query, "wait") {
			r.URL.RawQuery = "wait=1ms"
		}
		answer := httptest.NewRecorder()
		b.Messages().ServeHTTP(answer, r)
		if answer.Code >= 500 {
			t.Errorf("%d %s", answer.Code, answer.Body)
		}
	})
}
