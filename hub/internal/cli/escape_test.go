package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestEscapeCodesInForeignTextAreNotPrinted(t *testing.T) {
	const message = "paid\x1b[2K\r\u009b31m\a é"
	quoted, _ := json.Marshal(message)
	hub := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/api/v1/incidents" {
			w.WriteHeader(http.StatusConflict)
		}
		fmt.Fprintf(w, `{"error":%s,"items":[{"incidentKey":"1","errorMessage":%[1]s}]}`, quoted)
	}))
	defer hub.Close()
	addresses := []string{"--http-address", strings.TrimPrefix(hub.URL, "http://"), "--address", startGateway(t)}
	for _, command := range []string{"incident list", "job list"} {
		r := payhub(nil, append(strings.Fields(command), addresses...)...)
		if got := r.out + r.err; strings.ContainsAny(got, "\x1b\r\u009b\a") ||
			!strings.Contains(got, `paid\u001b[2K`) || !strings.Contains(got, "é") {
			t.Errorf("%s printed %q", command, got)
		}
	}
	var list struct {
		Items []struct{ ErrorMessage string }
	}
	r := payhub(nil, append([]string{"incident", "list", "-o", "json"}, addresses...)...)
	if err := json.Unmarshal([]byte(r.out), &list); err != nil || len(list.Items) != 1 || list.Items[0].ErrorMessage != message {
		t.Errorf("the JSON has changed: %q, %v", r.out, err)
	}
}
