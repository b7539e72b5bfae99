//go:build slow

package production

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// The example's timer is replaced by one with four dates, and the node that has it is killed after the first.
func TestAStandingOrderPaysEachDateOnceThroughAFailover(t *testing.T) {
	db := startPostgres(t)
	s := initSite(t, 3, "--postgres '"+db.url()+"'")
	must(t, db.exec(s.sh("", "cat schemas.sql")))
	const grant = `grants: [{process: standing-order, version: v1, payer: ada, limit: {period: month, amount: "100", currency: USD}, ` +
		`payees: [{type: MSISDN, id: "27710100002", institution: bluebank}]}]`
	s.sh("", `sed -i '0,/accountSystem:/s//`+grant+`\n      &/' node-*/payhub.yaml`)
	s.sh("", "sed 's|0 0 9 1 . .|R4/PT2S|; s/=250/=10/; s/27713803912/27710100002/' "+
		filepath.Join(dev.Root(), "examples/standing-order/standing-order.bpmn")+" >order.bpmn")
	s.start()
	s.openAccounts()
	row := s.until("users/admin", `payhub topology | awk '$3 == 1 && tolower($4) == "leader" { print $1, "leads" }'`, "leads")
	leader, err := strconv.Atoi(strings.Fields(row)[0])
	must(t, err)
	s.deployApproved("order.bpmn", "standing-order")
	testkit.Eventually(t, "the first date is paid", func() bool { return len(s.committed()) > 0 })
	s.kill(leader)
	s.start()
	testkit.Eventually(t, "all dates are paid", func() bool { return len(s.committed()) >= 4 })
	s.until("users/operator", `if ! payhub instance list --state ACTIVE | grep standing-order; then echo ended; fi`, "ended")
	s.until("users/operator", "payhub account list --tenant greenbank | grep ada", " 60.00")
}
