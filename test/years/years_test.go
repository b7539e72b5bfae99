//go:build slow

package years

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// segments lists the objects of the first partition's archive, in a folder.
func (s *site) segments() (names []string) {
	must(s.t, filepath.WalkDir(filepath.Join(s.backups, "archive", "1"), func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return err
	}))
	return names
}

func TestAnAgedHub(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		for range 9 { // past the retention of backups
			s.pass(day + time.Minute)
			time.Sleep(65 * time.Second)
		}
		time.Sleep(time.Minute)
		if kept := s.completeBackups(); len(kept) != 7 {
			t.Errorf("after nine days the backups are %v, want those of the last seven", kept)
		}
		s.expectChains()
		s.pass(91 * day) // past idempotency keys and savepoints
		s.pay()
		s.check()

		old := s.segments()
		s.pass(3660 * day) // past the operations store and the archive
		time.Sleep(3 * time.Minute)
		s.pass(time.Hour) // The archive expires only behind a backup.
		s.runJobs()
		if left := s.listed(operator); len(left) > 0 {
			t.Errorf("after ten years the store still lists %v", left)
		}
		if i := slices.IndexFunc(s.segments(), func(name string) bool { return slices.Contains(old, name) }); i >= 0 {
			t.Errorf("after ten years the archive still has %s", s.segments()[i])
		}
		s.check()
	})
}

func TestAGrownHub(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.flags = []string{"--engine.initialContactPoints", "[" + gossipAddress + "]"} // Only a cluster can grow.
		s.open()
		s.run(admin, "backup create")
		s.runApproved(admin, "exporter pause audit")
		s.run(admin, "cluster scale --partitions 2")
		s.until("2 partition(s)", admin, "topology")
		s.expectReconciled(today())
		s.loseAndRestore() // from a backup that lacks the partition
		s.pass(day)
		s.expectReconciled(today())
		if written, _ := filepath.Glob(s.path("streams/node-0/audit-2/*")); len(written) > 0 { // The pattern is valid.
			t.Errorf("the paused exporter has written %v", written)
		}
		s.run(admin, "exporter resume audit")
		s.check()

		want := s.listed(operator)
		s.run("", s.replayLine(), "--drill", s.path("drill"))
		s.stop()
		s.startDrill()
		if got := s.listed(operator + inDrill); !slices.Equal(got, want) {
			t.Errorf("a drill with both partitions lists %v, want %v", got, want)
		}
	})
}

func TestAHubThatIsRestoredTwice(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		time.Sleep(65 * time.Second)
		s.pay()
		s.loseAndRestore()
		s.pay()
		s.loseAndRestore("operations.db", "operations.db-wal", "operations.db-shm") // before the next scheduled backup
		s.check()
	})
}

// recordedAt is a little after the last release wrote its data.
var recordedAt = time.UnixMilli(1798765612502).Add(time.Hour)

// recordedRail has an open submission in that data.
const recordedRail = "rails: [{id: bank, kind: iso20022, portal: true, pgp: {sign: false, verify: false}, " +
	"account: {name: Green, iban: NL41MOCK0000000001, currency: USD}}]"

// actionRow matches the id at the start of a row.
var actionRow = regexp.MustCompile(`(?m)^` + uuid.String())

func TestAnUpgradedHub(t *testing.T) {
	release := t.TempDir()
	packed := filepath.Join(dev.Root(), "test/upgrade/testdata/format5.tar.gz")
	if out, err := exec.Command("tar", "-xzf", packed, "-C", release, "./bank", "./archive").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	hubtest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(recordedAt))
		s := newSite(t, filepath.Join(release, "archive"))
		s.payer, s.payee = "27710101999", "27713803912"
		data := s.path("data/node-0")
		must(t, os.CopyFS(data, os.DirFS(filepath.Join(release, "bank"))))
		must(t, os.WriteFile(s.path("audit.pub"), []byte(s.run("", "audit key --data", data)), 0o600))
		for _, key := range []string{"audit.key", "hub.key"} {
			must(t, os.Rename(filepath.Join(data, key), s.path("node-0/"+key)))
		}
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), s.withTenantSettings(recordedRail), 0o600))
		s.start()
		s.pay()
		waiting := actionRow.FindAllString(s.run(approver, "action list --state WAITING"), -1)
		if len(waiting) != 2 {
			t.Fatalf("the release has left a refund and a bank's report waiting, and these are: %v", waiting)
		}
		for _, action := range waiting {
			s.approve(action)
		}
		time.Sleep(10 * time.Second)
		s.loseAndRestore() // from the release's backup, and an archive of both versions
		s.check()
	})
}

func TestAHinderedHub(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	hubtest.Test(t, func(t *testing.T) {
		b := startBucket(t)
		s := newSite(t, b.address)
		s.open()
		time.Sleep(65 * time.Second)

		b.set(hangsOnce)
		s.pass(day)
		s.pay()
		s.runJobs()
		for _, kind := range []string{"PUT backup", "PUT head", "PUT segment", "GET backup", "GET head", "GET list", "DELETE head"} {
			if !b.hasHung(kind) {
				t.Errorf("no request of the kind %s has hung", kind)
			}
		}
		if kept := s.completeBackups(); len(kept) != 2 {
			t.Fatalf("the backups are %v, want one of each day", kept)
		}

		b.set(full)
		s.pass(8 * day)
		s.pay()
		time.Sleep(3 * time.Minute)
		if kept := s.completeBackups(); len(kept) != 1 {
			t.Errorf("a full store keeps the backups %v, want only the newest", kept)
		}
		s.expectRefusal("archive", admin, "doctor --accept replication")

		b.set(works)
		s.pass(time.Minute)
		s.check()
	})
}

// Each job that writes to the backup store has work, and is stopped in the middle of it.
func TestInterruptedJobs(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "id")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	hubtest.Test(t, func(t *testing.T) {
		b := startBucket(t)
		s := newSite(t, b.address)
		s.open()
		time.Sleep(65 * time.Second)
		s.pass(day)
		time.Sleep(65 * time.Second)
		s.fillRange()
		s.pay()

		b.set(stalls)
		s.pass(7 * day)
		time.Sleep(65 * time.Second)
		for _, kind := range []string{"PUT backup", "DELETE backup", "DELETE segment", "DELETE head"} {
			if !b.hasHung(kind) {
				t.Errorf("no job was interrupted at a request of the kind %s", kind)
			}
		}
		s.stop()
		b.set(works)
		s.restore()
		s.check()
	})
}

// fillRange writes more records than a range of the archive has, so that there is one to pack.
func (s *site) fillRange() {
	s.runApproved(admin, "deploy "+filepath.Join(dev.Root(), "test/upgrade/testdata/work.bpmn"))
	for instance := range 14 {
		variables := map[string]int{}
		for i := range 5000 { // Each variable has a position of its own.
			variables[fmt.Sprint("v", i)] = instance
		}
		text, err := json.Marshal(variables)
		must(s.t, err)
		s.runApproved(operator, "instance create work --vars "+string(text))
	}
}

// Each rail has jobs of its own, so one that never responds holds up no other.
func TestTheJobsOfRails(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		hanging := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
		s, failing := newSite(t, ""), startWatchedServer(t)
		rails := fmt.Sprintf("rails: [{id: hanging, kind: http, url: %q}, {id: failing, kind: http, url: %q}]", hanging.URL, failing.address)
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), s.withTenantSettings(rails), 0o600))
		s.start()
		for _, job := range railJobs {
			s.awaitJobs([]periodic.Job{job.For("greenbank/hanging"), job.For("greenbank/failing")})
		}
		if failing.calls.Load() == 0 {
			t.Error("the rail was not checked")
		}
	})
}

func TestAReplayRefusesTheStoreOfARunningHub(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		time.Sleep(65 * time.Second)
		s.runApproved(admin, "exporter pause operations-store") // Even a hub that writes no records uses its store.
		s.expectRefusal("a running hub uses --store", "", s.replayLine(), s.stores(), "--to", t.TempDir())
	})
}
