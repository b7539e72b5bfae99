//go:build slow

// Package node_test runs the payhub binary as users do: it starts it, ends it in every way, and
// looks at what it says and what is left.
package node_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// process is a running payhub dev.
type process struct {
	*executable.Process
	t *testing.T
}

// start runs payhub dev on a data folder and free ports, with further arguments, and waits until it is ready.
func start(t *testing.T, data string, more ...string) *process {
	t.Helper()
	args := append(executable.Dev("--data", data), more...)
	return &process{executable.Start(t, executable.Command(executable.Path(t), args...)), t}
}

// run runs a command that ends by itself.
func run(t *testing.T, args ...string) (code int, output string) {
	out, err := executable.Command(executable.Path(t), args...).CombinedOutput()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return exit.ExitCode(), string(out)
	}
	return 0, string(out)
}

// pay makes a payment under the caller's id and waits for its end.
func (p *process) pay(id, amount string) (code int, output string) {
	p.t.Helper()
	testkit.Eventually(p.t, "the payment is admitted", func() bool {
		code, output = run(p.t, "transfer", "create", "--http-address", p.Addresses.HTTP, "--payer", "27710101999", "--payee", "27713803912",
			"--currency", "USD", "--amount", amount, "--id", id, "--watch", "--wait", testkit.Timeout.String())
		return code == 0 || !strings.Contains(output, "HTTP 429")
	})
	return code, output
}

// balance is the payer's, as the ledger shows it.
func (p *process) balance() string {
	p.t.Helper()
	var ledger struct {
		Accounts []struct {
			Balance string
			Aliases []struct{ Identifier string }
		}
	}
	_, body := p.get("http://" + p.Addresses.HTTP + "/sim/ledgers/greenbank/accounts")
	if err := json.Unmarshal([]byte(body), &ledger); err != nil {
		p.t.Fatal(err)
	}
	for _, account := range ledger.Accounts {
		for _, alias := range account.Aliases {
			if alias.Identifier == "27710101999" {
				return account.Balance
			}
		}
	}
	p.t.Fatalf("the payer has no account in %s", body)
	return ""
}

func (p *process) get(url string) (int, string) {
	p.t.Helper()
	response, err := http.Get(url)
	if err != nil {
		p.t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return response.StatusCode, string(body)
}

func TestAPaymentGoesThroughOnceAndIsListed(t *testing.T) {
	p := start(t, t.TempDir())
	for range 2 {
		if code, out := p.pay("the-same-id", "10.50"); code != 0 || !strings.Contains(out, "COMMITTED") {
			t.Fatalf("exit code %d:\n%s", code, out)
		}
	}
	if got := p.balance(); got != "989.50" {
		t.Errorf("two requests with one id leave the payer %s, want 989.50", got)
	}
	if code, out := p.pay("the-same-id", "10.51"); code != 1 || !strings.Contains(out, "HTTP 409") {
		t.Errorf("another body under the same id: exit code %d:\n%s", code, out)
	}
	if code, out := p.pay("too-much", "5000.00"); code != 1 || !strings.Contains(out, "ABORTED") {
		t.Errorf("more than there is: exit code %d:\n%s", code, out)
	}
	testkit.Eventually(t, "both payments are listed", func() bool {
		code, out := run(p.t, "transfer", "list", "--http-address", p.Addresses.HTTP)
		return code == 0 && strings.Count(out, "27710101999") == 2 && strings.Contains(out, "COMMITTED") && strings.Contains(out, "ABORTED")
	})
	testkit.Eventually(t, "both instances are listed", func() bool {
		code, out := run(p.t, "instance", "list", "--http-address", p.Addresses.HTTP, "--state", "COMPLETED")
		return code == 0 && strings.Count(out, "COMPLETED") >= 2
	})
}

func TestKilledAndStartedAgainItKnowsEverything(t *testing.T) {
	data := t.TempDir()
	p := start(t, data)
	if code, out := p.pay("before", "10.00"); code != 0 {
		t.Fatalf("exit code %d:\n%s", code, out)
	}
	p.End(syscall.SIGKILL)
	p = start(t, data)
	if code, out := p.pay("before", "10.00"); code != 0 || p.balance() != "990.00" {
		t.Errorf("the same payment after the kill: exit code %d, balance %s:\n%s", code, p.balance(), out)
	}
	if code, out := p.pay("after", "1.00"); code != 0 || p.balance() != "989.00" {
		t.Errorf("a new payment after the kill: exit code %d, balance %s:\n%s", code, p.balance(), out)
	}
}

func TestItEndsWithinTenSecondsWithoutComplaint(t *testing.T) {
	for _, signal := range []os.Signal{syscall.SIGTERM, os.Interrupt} {
		p := start(t, t.TempDir())
		started := time.Now()
		if code := p.End(signal); code != 0 || testkit.TooSlow(time.Since(started), 10*time.Second) {
			t.Errorf("%s: exit code %d after %s; its log:\n%s", signal, code, time.Since(started), p.Log())
		}
	}
}

func TestATemporaryFolderIsGoneAtTheEnd(t *testing.T) {
	home := t.TempDir()
	cmd := executable.Command(executable.Path(t), executable.Dev("--temporary")...)
	cmd.Env = append(cmd.Env, "TMPDIR="+home, "PAYHUB_ENGINE_DATA="+filepath.Join(home, "elsewhere"))
	if code := executable.Start(t, cmd).End(syscall.SIGTERM); code != 0 {
		t.Errorf("exit code %d", code)
	}
	left, err := os.ReadDir(home)
	if err != nil || len(left) > 0 {
		t.Errorf("left behind: %v %v", left, err)
	}
}

func TestTwoProcessesDoNotShareAFolderOrAPort(t *testing.T) {
	data := t.TempDir()
	p := start(t, data)
	code, out := run(p.t, executable.Dev("--data", data)...)
	if code != 1 || !strings.Contains(out, data) || !strings.Contains(out, "used by another process") {
		t.Errorf("the same folder: exit code %d:\n%s", code, out)
	}
	code, out = run(p.t, executable.Dev("--data", t.TempDir(), "--grpc-listen", p.Addresses.GRPC)...)
	if want := fmt.Sprintf("in use by process %d (payhub)", p.Pid()); code != 1 || !strings.Contains(out, want) {
		t.Errorf("the same port: exit code %d, want %q in:\n%s", code, want, out)
	}
	if code, body := p.get("http://" + p.Addresses.Management + "/health/ready"); code != http.StatusOK {
		t.Errorf("the first process is not ready any more: %d %s", code, body)
	}
}
