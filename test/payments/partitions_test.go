//go:build integration || slow

package payments_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestEveryPartitionGetsEveryFlowOfADeployment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const partitions = 2
		p := dev.Start(t, "", "--engine.partitions", fmt.Sprint(partitions))
		client, err := hubtest.Dial(p.Addresses.GRPC)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		sameName := func(id string) sdk.Resource {
			return sdk.Resource{Name: "flow.bpmn", Content: fmt.Appendf(nil,
				`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="t"><process id=%q isExecutable="true"><startEvent id="s"/></process></definitions>`, id)}
		}
		if _, err := client.Deploy(t.Context(), sameName("first"), sameName("second")); err != nil {
			t.Fatal(err)
		}
		for _, process := range []string{flows.BatchPart, "first", "second"} { // batch flows are the last of the ready ones
			seen := map[int64]bool{}
			testkit.Eventually(t, process+" starts on every partition", func() bool {
				if started, err := client.Create(t.Context(), process, nil); err == nil {
					seen[started.Key>>51] = true
				}
				return len(seen) == partitions
			})
		}
	})
}
