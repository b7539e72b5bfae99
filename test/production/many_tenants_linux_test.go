//go:build slow

package production

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
)

// idleSpan lets a node start the hold reapers, and run its periodic work.
const idleSpan = time.Minute

func TestANodeServesAThousandTenantsInOneGiB(t *testing.T) {
	for _, tenants := range []int{100, 1000} {
		t.Run(fmt.Sprint("postgres/", tenants), func(t *testing.T) {
			db := startPostgres(t)
			s := initTenants(newSite(t, 1), tenantList(tenants), "--postgres '"+db.url()+"'")
			must(t, db.exec(s.sh("", "cat schemas.sql")))
			s.measureTenants(tenants)
			const storeConnections = 40
			testkit.Succeeds(t, "the ledgers hold no connection", func() error {
				return db.exec(fmt.Sprintf("DO $$ BEGIN ASSERT (SELECT count(*) FROM pg_stat_activity) < %d; END $$", storeConnections))
			})
		})
		t.Run(fmt.Sprint("files/", tenants), func(t *testing.T) {
			s := initTenants(newSite(t, 1), tenantList(tenants), "--waive-ledger-backup")
			s.measureTenants(tenants)
			s.until("", fmt.Sprintf("ls -l /proc/%d/fd | grep -q ledger- || echo closed", s.nodes[0].Process.Pid), "closed")
		})
	}
}

func tenantList(count int) string {
	ids := []string{"greenbank", "bluebank"}
	for len(ids) < count {
		ids = append(ids, fmt.Sprint("bank", len(ids)))
	}
	return strings.Join(ids, ",")
}

// measureTenants starts the only node twice, because the first start creates the ledgers. Each time it makes a payment, and then idles.
func (s *site) measureTenants(tenants int) {
	for _, phase := range []string{"first-start", "restart"} {
		s.killAll()
		timed(s.t, phase, func() { // The first start migrates each ledger, which takes longer than s.start waits.
			s.launch(0)
			s.awaitManagement("/health/ready")
		})
		if phase == "first-start" {
			s.openAccounts()
		}
		s.pay(phase)
		time.Sleep(idleSpan)
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.nodes[0].Process.Pid))
		must(s.t, err)
		resident, peak := s.number(string(status), "VmRSS:")>>10, s.number(string(status), "VmHWM:")>>10
		goroutines := s.number(s.awaitManagement("/metrics"), "go_goroutines")
		s.t.Logf("%d tenants, %s: %d MiB resident, %d MiB at most, %d goroutines", tenants, phase, resident, peak, goroutines)
		if peak > 1024 || goroutines > 2000+7*tenants {
			s.t.Error("the node needs more than 1 GiB, or more than seven goroutines for each tenant")
		}
	}
}

// awaitManagement returns a page of the only node's management listener, once that serves it.
func (s *site) awaitManagement(path string) string {
	const curl = "curl -sSf --retry 600 --retry-delay 1 --retry-connrefused --cacert $PAYHUB_CA --cert $PAYHUB_CERT --key $PAYHUB_KEY "
	return s.sh("users/admin", curl+"https://"+s.management[0]+path)
}

// number returns the number that follows a label at the start of a line.
func (s *site) number(text, label string) int {
	s.t.Helper()
	found := regexp.MustCompile(`(?m)^` + label + `\s+(\d+)`).FindStringSubmatch(text)
	if found == nil {
		s.t.Fatalf("%s is missing", label)
	}
	n, err := strconv.Atoi(found[1])
	must(s.t, err)
	return n
}
