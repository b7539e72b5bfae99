//go:build slow

package chaos

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/chaos/fleet"
)

// serve starts the workers at every door. The money tasks are served by payhub processes that have only the role connectors, and
// that open the bank's ledgers. No fault hits them, so a frozen node holds no lock on a ledger.
func (a *arena) serve() {
	a.Helper()
	a.doors.RecordedFlow = retiredflows.LocalTransfer
	a.bank.Serve(a.doors.Clients(), quiet(a.cluster.Folder, a.T), append(jobs.Handlers(a.bank.System), a.doors.Workers()...)...)
	for i, address := range a.gateways {
		log, err := os.Create(filepath.Join(a.cluster.Folder, fmt.Sprint("connectors-", i, ".log")))
		a.must(err)
		c := exec.Command(a.cluster.Binary, "server", "--roles", "[connectors]", "--hub.gateway", address,
			"--hub.tenants", a.cluster.Settings["hub.tenants"], "--engine.data", a.cluster.Folder, "--operations.store", "none",
			"--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--management-listen", "127.0.0.1:0")
		c.Env, c.Stderr, c.SysProcAttr = fleet.Environment(), log, fleet.DieWithParent()
		a.must(c.Start())
		a.must(log.Close())
		a.connectors = append(a.connectors, c)
	}
}

// closeBank stops the workers, so that the ledgers can be read.
func (a *arena) closeBank() error {
	for _, c := range a.connectors {
		_ = c.Process.Signal(syscall.SIGKILL) // Wait reports an earlier end
		if err := c.Wait(); c.ProcessState.Exited() {
			a.Errorf("the connectors have ended by themselves: %v", err)
		}
	}
	a.connectors = nil
	return a.bank.Close()
}

// tenantsWithoutLegs bind a flow without legs. The bank's own workers then serve its jobs, and record which instance each belongs to.
var tenantsWithoutLegs = fmt.Sprintf("[{id: %s, defaultPayee: %s, flows: {payment-transfer: %s}}, {id: %[2]s}]",
	bank.PayerTenant, bank.PayeeTenant, retiredflows.LocalTransfer)

// deployWithoutLegs deploys the flow that tenantsWithoutLegs bind.
func (a *arena) deployWithoutLegs() {
	a.Helper()
	model := sdk.Resource{Name: retiredflows.LocalTransfer + ".bpmn", Content: retiredflows.BPMN(retiredflows.LocalTransfer)}
	_, err := a.doors.All[0].Client.Deploy(a.ctx, model)
	a.must(err)
}
