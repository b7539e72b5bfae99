//go:build slow

package years

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// files returns the size and time of each file in some of the site's folders.
func (s *site) files(folders ...string) (listing string) {
	for _, folder := range folders {
		must(s.t, filepath.Walk(s.path(folder), func(name string, file fs.FileInfo, err error) error {
			if err == nil {
				listing += fmt.Sprintln(name, file.Size(), file.ModTime())
			}
			return err
		}))
	}
	return listing
}

// inDrill points a caller at the drill.
const inDrill = " drill/drill.env"

func (s *site) startDrill() {
	s.node = hubtest.Start(s.serverLine("--drill", s.path("drill")), &s.log)
	time.Sleep(5 * time.Second)
}

func TestADrillReachesNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		core, receiver := startWatchedServer(t), startWatchedServer(t)
		further := fmt.Sprintf("accountSystems: [{id: core, kind: http, url: %q}]", core.address)
		must(t, os.WriteFile(s.path("changed.yaml"), s.withTenantSettings(further, "callbacks: {private: true, hosts: [127.0.0.1]}"), 0o600))
		s.approve(uuid.FindString(s.run(admin, "config apply", s.path("changed.yaml"), "--reason test"))) // The log keeps these.
		time.Sleep(5 * time.Second)
		s.post("/v1/webhooks", "hook", fmt.Sprintf(`{"url":%q}`, receiver.address))
		time.Sleep(65 * time.Second)
		s.pay()
		time.Sleep(2 * time.Second)
		want, folder := s.listed(operator), s.path("drill")
		s.expectRefusal("has no archive", "", s.replayLine(), "--drill", folder, "--from", t.TempDir())
		s.run("", s.replayLine(), "--drill", folder)
		s.expectRefusal("is not empty", "", s.replayLine(), "--drill", s.path("data/node-0"))
		s.expectRefusal("its own operations store", "", s.replayLine(), "--drill", t.TempDir(), "--store", s.path("data/node-0/operations.db"))
		s.pass(day + 2*time.Hour) // The daily reconciliation reads each account system.
		time.Sleep(time.Minute)
		s.stop()
		if core.calls.Swap(0) == 0 || receiver.calls.Swap(0) == 0 {
			t.Fatal("the real hub has not called its account system and its webhook")
		}

		production := s.files("backups", "streams", "data", "node-0")
		s.expectRefusal("start it with --drill", "", s.serverLine("--engine.data", folder)...)
		s.expectRefusal("is not the folder of a drill", "", s.serverLine("--drill", s.path("data/node-0"))...)
		s.expectRefusal("--drill is empty", "", s.serverLine("--drill=")...)
		s.startDrill()
		time.Sleep(3 * time.Minute)
		if got := s.listed(operator + inDrill); !slices.Equal(got, want) {
			t.Errorf("the drill lists %v, want %v", got, want)
		}
		s.expectRefusal("This is a drill", admin+inDrill, "doctor")
		s.expectRefusal("is not available. This is a drill", client+inDrill,
			"transfer create --tenant greenbank --payee-fsp bluebank --amount 1 --currency USD --payer", s.payer, "--payee", s.payee)
		s.stop()
		if calls := core.calls.Load() + receiver.calls.Load(); calls > 0 {
			t.Errorf("the drill has made %d calls", calls)
		}
		if s.files("backups", "streams", "data", "node-0") != production {
			t.Error("the drill has changed a file of the real hub")
		}

		must(t, os.RemoveAll(folder))
		s.run("", s.replayLine(), "--drill", folder, "--store none")
		s.startDrill()
		if got := s.listed(operator + inDrill); len(got) > 0 {
			t.Errorf("a drill without a store lists %v", got)
		}
	})
}
