//go:build integration || slow

package payments_test

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestARestartReplacesOnlyBuiltInFlows(t *testing.T) {
	withApproval, err := os.ReadFile("testdata/approval-under-built-in-id.bpmn")
	if err != nil {
		t.Fatal(err)
	}
	builtIn, _ := flows.Find(contract.PaymentBetweenAccounts)
	for _, c := range []struct{ name, resource, want string }{
		{"a user's version", "approval.bpmn", "RECEIVED"},
		{"a user's version under the built-in file name", builtIn.File, "RECEIVED"},
		{"the version of another release", flows.BuiltInFolder + builtIn.File, "COMMITTED"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			hub := dev.Start(t, t.TempDir())
			client, err := hubtest.Dial(hub.Addresses.GRPC)
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			if _, err := client.Deploy(t.Context(), sdk.Resource{Name: c.resource, Content: withApproval}); err != nil {
				t.Fatal(err)
			}
			restarted := hub.Again(syscall.SIGTERM)
			id := restarted.Begin("after the restart", dev.TransferBody("100.00", "USD"))
			time.Sleep(2 * time.Second)
			if got := restarted.Show(id).TransferState; got != c.want {
				t.Errorf("the payment is %s, want %s", got, c.want)
			}
		})
	}
}
