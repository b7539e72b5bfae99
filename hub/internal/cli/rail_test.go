package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/scaffold"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
)

func TestRailTestExplainsAFailure(t *testing.T) {
	adapter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer t" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, `{"operations":["payout"],"state":"rejected"}`)
	}))
	defer adapter.Close()
	if r := payhub(nil, "rail", "test", adapter.URL); r.code != 3 || !strings.Contains(r.err, "HTTP 401") {
		t.Errorf("without a token: %+v", r)
	}
	r := payhub([]string{"RAIL_TOKEN=t"}, "rail", "test", adapter.URL, "--run", "never sent")
	for _, want := range []string{
		"the query is rejected, expected none", "hint:  return none", "SKIP  collect", "0 passed, 1 failed, 2 skipped",
	} {
		if r.code != 1 || !strings.Contains(r.out, want) {
			t.Errorf("%+v lacks %q", r, want)
		}
	}
	r = payhub([]string{"RAIL_TOKEN=t"}, "rail", "test", adapter.URL, "--run", "collect:")
	if strings.Count(r.out, "SKIP") != 1 || !strings.Contains(r.out, " more): the rail does not list this operation") {
		t.Errorf("one cause must have one line: %+v", r)
	}
}

func TestRailTestNamesTheCauseOfAFailedConnection(t *testing.T) {
	adapter := httptest.NewTLSServer(http.NotFoundHandler())
	defer adapter.Close()
	r := payhub(nil, "rail", "test", adapter.URL)
	if r.code != 3 || !strings.Contains(r.err, "--ca") || !strings.Contains(r.err, "x509") {
		t.Errorf("%+v", r)
	}
}

// startAdapter runs a shell command in a folder until the test ends, and returns the URL on which it listens.
func startAdapter(t *testing.T, dir, command string, environment ...string) string {
	log, ended := &lines{}, make(chan struct{})
	adapter := exec.Command("sh", "-c", command)
	adapter.Dir, adapter.Stdout, adapter.Stderr = dir, log, log
	adapter.Env = slices.Concat(os.Environ(), environment, []string{"LISTEN=127.0.0.1:0"})
	adapter.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := adapter.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { _ = adapter.Wait(); close(ended) }()
	t.Cleanup(func() {
		_ = syscall.Kill(-adapter.Process.Pid, syscall.SIGKILL)
		<-ended
		if t.Failed() {
			t.Logf("%s has printed:\n%s", command, log)
		}
	})
	// A cold build takes minutes, so only the deadline of all tests limits it. Their panic would hide the output.
	deadline, hasDeadline := t.Deadline()
	for listening := regexp.MustCompile(`listening on (?:http://)?(\S+)\n`); ; {
		if hasDeadline && time.Until(deadline) < time.Minute {
			t.Fatal("the adapter has not started")
		}
		if found := listening.FindStringSubmatch(log.String()); found != nil {
			return "http://" + found[1]
		}
		select {
		case <-ended:
			t.Fatal("the adapter has ended")
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// test/connectors has the scaffolds of the other languages.
func TestTheScaffoldedGoRailPassesTheKit(t *testing.T) {
	testkit.Integration(t)
	dir, start := t.TempDir(), scaffold.Rail.Languages["go"].Run()
	if r := payhub(nil, "rail", "new", "acme", "--language", "go", "--dir", dir); r.code != 0 {
		t.Fatal(r.err)
	}
	kit, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	adapter := startAdapter(t, dir, start,
		"PROVIDER_SECRET=s", "PAYHUB_INCOMING_KEY=k", "PAYHUB_INCOMING_URL=http://"+kit+"/rails/incoming/greenbank/acme")
	r := payhub(nil, "rail", "test", adapter, "--timeout", "2m", "--listen", kit,
		"--notify", adapter+"/provider/payments/s", "--notification", dir+"/notification.json")
	if r.code != 0 || !strings.Contains(r.out, "39 passed, 0 failed") {
		t.Errorf("%+v", r)
	}
	r = payhub(nil, "rail", "test", startAdapter(t, dir, start, "SUBMISSIONS=1"), "--timeout", "2m", "--listen", "")
	for _, want := range []string{"32 passed, 0 failed", "UNPROVEN  payout: a return is", "with --returned-party"} {
		if r.code != 0 || !strings.Contains(r.out, want) {
			t.Errorf("%+v lacks %q", r, want)
		}
	}
}

func TestAScaffoldedRailHasItsOwnIssuer(t *testing.T) {
	issuer := regexp.MustCompile(`issuer\W+apex["']`)
	for language, project := range scaffold.Rail.Languages {
		dir := t.TempDir()
		if r := payhub(nil, "rail", "new", "apex", "--language", language, "--dir", dir); r.code != 0 {
			t.Fatal(r.err)
		}
		source, err := os.ReadFile(dir + "/" + project.Edit)
		if err != nil || !issuer.Match(source) {
			t.Errorf("%s does not name apex as its issuer (%v)", project.Edit, err)
		}
	}
}
