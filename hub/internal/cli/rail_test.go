package cli

import (
	"cmp"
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

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/cli/scaffold"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/sim/samplesim"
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
		"the query is rejected, expected none", "hint:  return none", "SKIP  collect", "0 passed, 1 failed, 3 skipped",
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
	dir, language := t.TempDir(), scaffold.Rail.Languages["go"]
	if r := payhub(nil, "rail", "new", "acme", "--language", "go", "--dir", dir); r.code != 0 {
		t.Fatal(r.err)
	}
	kit, hubErr := freeport.Address("127.0.0.1")
	proxy, proxyErr := freeport.Address("127.0.0.1")
	if err := cmp.Or(hubErr, proxyErr); err != nil {
		t.Fatal(err)
	}
	provider := httptest.NewServer(samplesim.New(money.Amount{Minor: 1e9, Currency: "USD"}, &http.Client{}).Handler())
	defer provider.Close()
	adapter := startAdapter(t, dir, language.Test+" && "+language.Run(), "PROVIDER_URL=http://"+proxy,
		"PROVIDER_SECRET=s3cret", "PAYHUB_INCOMING_KEY=k", "PAYHUB_INCOMING_URL=http://"+kit+"/rails/incoming/greenbank/acme")
	r := payhub(nil, "rail", "test", adapter, "--timeout", "2m", "--listen", kit,
		"--provider", provider.URL, "--proxy", proxy, "--provider-unit", "major",
		"--notify", adapter+"/provider/payments/s3cret", "--notification", dir+"/notification.json", "--webhook-secret", "s3cret")
	for _, want := range []string{
		"78 passed, 0 failed", "SENT  37.00 USD as POST /transactions amount=37.00", "UNPROVEN  payout: a return is", "with --returned-party",
	} {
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
