//go:build slow

package camunda

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

// call sends "METHOD /path" and returns the status and the JSON object of the response.
func call(t *testing.T, address, request, body string) (status int, response map[string]any) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Close = true
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil // a purge closes the connections that are open
	}
	defer got.Body.Close()
	_ = json.NewDecoder(got.Body).Decode(&response) // the status counts if there is no object
	return got.StatusCode, response
}

func TestAServerHasNoClockOrPurge(t *testing.T) {
	hub := start(t, "server", "--engine.data", t.TempDir(), "--roles", "[engine, gateway]")
	for _, request := range []string{
		"GET /actuator/clock", "DELETE /actuator/clock", "POST /actuator/clock/add", "POST /actuator/clock/pin",
		"POST /actuator/cluster/purge",
	} {
		if status, _ := call(t, hub.Management, request, `{"offsetMilli":1}`); status != http.StatusNotFound {
			t.Errorf("%s: %d, want 404", request, status)
		}
	}
}

func TestPurgeIsRejectedForDataThatIsKept(t *testing.T) {
	data := t.TempDir()
	for _, args := range [][]string{{"dev", "--data", data}, {"dev", "--temporary", "--backup.store", t.TempDir()}} {
		if status, response := call(t, start(t, args...).Management, "POST /actuator/cluster/purge", ""); status != http.StatusConflict {
			t.Errorf("%v: %d %v, want 409", args, status, response)
		}
	}
	if _, err := os.Stat(filepath.Join(data, "operations.db")); err != nil {
		t.Error(err)
	}
}

func TestClockAndPurge(t *testing.T) {
	hub := start(t, "dev", "--temporary", "--hub.tenants", "[{id: greenbank, scheme: mojaloop}, {id: bluebank, scheme: mojaloop}]")
	daysAhead := func() int {
		_, clock := call(t, hub.Management, "GET /actuator/clock", "")
		millis, _ := clock["epochMilli"].(float64)
		return int(time.Until(time.UnixMilli(int64(millis))).Round(24*time.Hour) / (24 * time.Hour))
	}
	for _, c := range []struct {
		request, body string
		status, days  int
	}{
		{"POST /actuator/clock/add", `{"offsetMilli":172800000}`, 200, 2},
		{"POST /actuator/clock/add", `{"offsetMilli":-86400000}`, 400, 2},
		{"POST /actuator/clock/add", `{"offsetMilli":9223372036854775807}`, 400, 2},
		{"POST /actuator/clock/add", `{"offset":1}`, 400, 2},
		{"POST /actuator/clock/pin", `{"epochMilli":1}`, 400, 2},
		{"DELETE /actuator/clock", "", 200, 2},
		{"POST /actuator/cluster/purge?dryRun=true", "", 202, 2},
	} {
		if status, response := call(t, hub.Management, c.request, c.body); status != c.status || daysAhead() != c.days {
			t.Errorf("%s %s: %d %v and %d days ahead, want %d and %d", c.request, c.body, status, response, daysAhead(), c.status, c.days)
		}
	}
	if status, _ := call(t, hub.Management, "POST /actuator/cluster/purge", ""); status != http.StatusAccepted {
		t.Fatalf("purge: %d", status)
	}
	testkit.Eventually(t, "the purge is complete", func() bool {
		_, topology := call(t, hub.HTTP, "GET /v2/topology", "")
		return topology["lastCompletedChangeId"] == "1"
	})
	if days := daysAhead(); days != 0 {
		t.Errorf("the clock is %d days ahead after a purge", days)
	}
	if status, _ := call(t, hub.HTTP, "GET /sim/mojaloop", ""); status != http.StatusOK {
		t.Errorf("the simulated scheme responds with %d after a purge", status)
	}
}
