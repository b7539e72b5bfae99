//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// allocatedByReads returns the bytes that each kind of read allocates in a hub with a number of tenants.
func allocatedByReads(t *testing.T, tenants int) map[string]uint64 {
	var others strings.Builder
	for i := range tenants - 2 {
		fmt.Fprintf(&others, "{id: bank-%d}, ", i)
	}
	allocated := map[string]uint64{}
	hubtest.Run(t, fmt.Sprint(tenants), func(t *testing.T) {
		hub := dev.Start(t, "", "--hub.tenants", "["+others.String()+"{id: greenbank, defaultPayee: bluebank}, {id: bluebank}]")
		id := hub.Begin("invoice", dev.TransferBody("1.00", "USD"))
		hub.AwaitEnd(id)
		time.Sleep(2 * time.Second) // The store catches up.
		measure := func(name, tenant, id string, status int) {
			const reads = 50
			var before, after runtime.MemStats
			for i := range reads + 1 {
				if i == 1 { // The first read fills the caches.
					runtime.ReadMemStats(&before)
				}
				if got := hub.Ask(http.MethodGet, "/v1/payments/"+id, "", "Platform-TenantId: "+tenant); got.Status != status {
					t.Fatalf("%s: got %d, want %d: %s", name, got.Status, status, got.Body)
				}
			}
			runtime.ReadMemStats(&after)
			allocated[name] = (after.TotalAlloc - before.TotalAlloc) / reads
		}
		measure("the payer's read", "greenbank", id, http.StatusOK)
		measure("the payee's read", "bluebank", id, http.StatusOK)
		measure("the read of an unknown id", "bluebank", "unknown", http.StatusNotFound)
		if tenants > 2 {
			if got := hub.Ask(http.MethodGet, "/v1/payments/"+id, "", "Platform-TenantId: bank-0"); got.Status != http.StatusNotFound {
				t.Errorf("a tenant that is no party got %d: %s", got.Status, got.Body)
			}
		}
	})
	return allocated
}

// A further tenant costs a search only its id. A call to the engine for each tenant would cost several times the whole read.
func TestAReadMakesNoCallForEachTenant(t *testing.T) {
	amongTwo, amongForty := allocatedByReads(t, 2), allocatedByReads(t, 40)
	for name, bytes := range amongForty {
		t.Logf("%s allocates %d bytes among two tenants, and %d among forty", name, amongTwo[name], bytes)
		if bytes > amongTwo[name]*5/4 {
			t.Errorf("%s allocates over a quarter more", name)
		}
	}
}

// The job type is computed, so no model names it.
const ofTenantsJob = `<startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="t"/>
	<serviceTask id="t"><extensionElements><z:taskDefinition type='="account-identifier-" + bank'/></extensionElements></serviceTask>`

func TestATenantsJobStreamsOpenWithItsFirstJob(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := taskHub{dev.Start(t, "", "--connectors.disabled", "account-identifier-greenbank"), t}
		start := func(bank string) {
			h.expect("POST /process-instances", `{"processDefinitionId": "p", "variables": {"bank": "`+bank+`"}}`, http.StatusOK)
		}
		expectCompleted := func(count int) (jobStreams int) {
			t.Helper()
			time.Sleep(3 * time.Second) // The streams open within a second, and the store follows.
			const completed = `{"filter": {"processDefinitionId": "p", "state": "COMPLETED"}}`
			h.expect("POST /process-instances/search", completed, http.StatusOK, fmt.Sprintf(`"totalItems":%d`, count))
			return strings.Count(h.Manage("/debug/pprof/goroutine?debug=2").Body, "(*subscription).streamOnce(")
		}
		h.deployProcess(ofTenantsJob)
		start("greenbank")
		idle := expectCompleted(0)

		h.Process = h.Again(syscall.SIGTERM)
		one := expectCompleted(1)
		start("bluebank")
		both := expectCompleted(2)
		start("bluebank")
		if again := expectCompleted(3); one <= idle || both-one != one-idle || again != both {
			t.Errorf("%d job streams without jobs, %d with one tenant's, %d with both tenants' and %d after another job", idle, one, both, again)
		}
	})
}
