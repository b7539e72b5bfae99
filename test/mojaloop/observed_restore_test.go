//go:build integration || slow

package mojaloop

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// pausingTransfer is mojaloop-transfer with ten seconds between the hold and the transfer.
func pausingTransfer(t *testing.T) (file string) {
	paused := strings.NewReplacer(
		`sourceRef="held" targetRef="prepare_transfer"`, `sourceRef="held" targetRef="pause"`,
		`</bpmn:process>`, `<bpmn:sequenceFlow id="paused" sourceRef="pause" targetRef="prepare_transfer"/>
<bpmn:intermediateCatchEvent id="pause"><bpmn:timerEventDefinition><bpmn:timeDuration>PT10S</bpmn:timeDuration>
</bpmn:timerEventDefinition></bpmn:intermediateCatchEvent></bpmn:process>`,
	).Replace(string(retiredflows.BPMN(retiredflows.MojaloopTransfer)))
	file = filepath.Join(t.TempDir(), retiredflows.MojaloopTransfer+".bpmn")
	if err := os.WriteFile(file, []byte(paused), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestATransferWithoutLegsWaitsForTheRecovery(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		store, data, since := t.TempDir(), t.TempDir(), time.Now().Format(time.RFC3339)
		s := newSchemeWithoutLegs(t, map[string]any{"expiry": "2m"}, "--backup.store", store)
		run := func(args ...string) {
			if r := dev.Run(t, nil, args...); r.Code != 0 {
				t.Fatalf("%+v", r)
			}
		}
		run("deploy", pausingTransfer(t), "--address", s.Addresses.GRPC, "--http-address", s.Addresses.HTTP)
		cancelled := s.Begin("cancelled", dev.TransferBody("300.00", "USD"))
		wanted := s.Begin("wanted", dev.TransferBody("10.50", "USD"))
		time.Sleep(time.Second)
		run("backup", "create", "--backup", "7", "--management-address", s.Addresses.Management)
		var shown struct{ ProcessInstanceKey string }
		s.Ask(http.MethodGet, "/api/v1/transfers/"+cancelled, "").JSON(t, &shown)
		run("instance", "cancel", shown.ProcessInstanceKey, "--address", s.Addresses.GRPC, "--http-address", s.Addresses.HTTP)
		time.Sleep(time.Second) // the operations store catches up
		s.End(syscall.SIGTERM)

		old := s.Data
		run("backup", "restore", "--from", store, "--backup", "7", "--data", data, "--old-data", old)
		s.Process = dev.Start(t, data, dev.BindRetiredFlows(t, s.flags...)...)
		time.Sleep(12 * time.Second)
		if n := len(s.hub.Transfers()); n > 0 {
			t.Fatalf("the switch has %d transfers before the recovery", n)
		}
		r := dev.Run(t, nil, "backup", "recover", "--store", filepath.Join(old, "operations.db"), "--since", since, "--address", s.Addresses.GRPC)
		if end, _ := s.AwaitEnd(wanted); end.TransferState != "COMMITTED" || len(s.hub.Transfers()) != 1 {
			t.Errorf("the wanted payment is %+v, and the switch has %d transfers, after %+v", end, len(s.hub.Transfers()), r)
		}
	})
}
