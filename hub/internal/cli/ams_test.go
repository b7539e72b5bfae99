package cli

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/scaffold"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
)

// Each scaffold is started as its README says, and passes the kit unedited.
func TestScaffoldedAdaptersPassTheKit(t *testing.T) {
	testkit.Integration(t)
	for name, language := range scaffold.AccountSystem.Languages {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if r := payhub(nil, "ams", "new", "acme", "--language", name, "--dir", dir); r.code != 0 {
				t.Fatal(r.err)
			}
			address, err := freeport.Address("127.0.0.1")
			if err != nil {
				t.Fatal(err)
			}
			log, ended := &lines{}, make(chan struct{})
			adapter := exec.Command("sh", "-c", language.Run)
			adapter.Dir, adapter.Stdout, adapter.Stderr = dir, log, log
			adapter.Env = append(os.Environ(), "LISTEN="+address, "npm_config_audit=false")
			adapter.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			if err := adapter.Start(); err != nil {
				t.Fatal(err)
			}
			go func() { _ = adapter.Wait(); close(ended) }()
			t.Cleanup(func() { _ = syscall.Kill(-adapter.Process.Pid, syscall.SIGKILL); <-ended })
			for !strings.Contains(log.String(), "listening on") { // no timeout of its own: a cold build takes minutes
				select {
				case <-ended:
					t.Fatalf("the adapter ended:\n%s", log)
				case <-time.After(50 * time.Millisecond):
				}
			}
			for _, holds := range []string{"native", "debit"} {
				r := payhub(nil, "ams", "test", "http://"+address, "--holds", holds, "--send-instruction", "--timeout", "5m")
				if t.Log(holds, r.out); r.code != 0 {
					t.Errorf("%s\n%s", r.err, log)
				}
			}
		})
	}
}
