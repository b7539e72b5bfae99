//go:build integration || slow

package badday

import (
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// command runs a command of the CLI that must succeed.
func (h *devHub) command(args ...string) {
	a := h.process.Load().Addresses
	environ := []string{"PAYHUB_ADDRESS=" + a.GRPC, "PAYHUB_HTTP_ADDRESS=" + a.HTTP, "PAYHUB_MANAGEMENT_ADDRESS=" + a.Management}
	if got := dev.Run(h.world.t, environ, args...); got.Code != 0 {
		h.world.t.Fatalf("%v: %+v", args, got)
	}
}

// redeployedFlows deploys a new version of the built-in flows while their payments are open.
func redeployedFlows(d *Day, h *devHub) {
	d.Traffic(26, 20*second)
	time.Sleep(10 * second)
	for _, name := range []string{"payment-between-accounts.bpmn", "payment-payout.bpmn"} {
		model, err := os.ReadFile(filepath.Join(dev.Root(), "flows", "payment", name))
		must(d.t, err)
		file := filepath.Join(d.t.TempDir(), name)
		must(d.t, os.WriteFile(file, append(model, '\n'), 0o600))
		h.command("deploy", file)
	}
}

// wrongDecision declares a payout rejected that the bank has paid. The hub corrects that once the bank responds again.
func wrongDecision(d *Day, _ *devHub) {
	d.latency(Cobalt, "200ms", "400ms")
	d.inject(sim.Fault{Kind: simhub.Unanswered, Target: "bank/write"}, 0, 3*minute)
	d.inject(sim.Fault{Kind: simhub.Unavailable, Target: "bank/query"}, 0, 3*minute)
	p := d.plan(toBank)
	time.Sleep(second)
	d.pay(p)
	time.Sleep(90 * second)
	must(d.t, d.act("/transfers/"+p.id+"/decide", `,"decision":"rejected"`))
	testkit.Eventually(d.t, "the decision takes effect", func() bool { return d.statusOf(p) == aborted })
	d.declare(trouble{what: "a wrong decision"}, 0, 6*minute)
}
