//go:build (integration || slow) && linux && amd64

package crash

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/internal/sim/chaos/judge"
	"github.com/payhub/payhub/internal/sim/chaos/work"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

// defaultKills is the short form: every phase is aimed at once.
const defaultKills = 12

// TestNothingIsLostOrDoubledByKills is the whole proof; see the package.
func TestNothingIsLostOrDoubledByKills(t *testing.T) {
	kills, seed := setting(t, "CRASH_KILLS", defaultKills), setting(t, "CRASH_SEED", testkit.Seed(t))
	t.Logf("CRASH_KILLS=%d CRASH_SEED=%d", kills, seed)
	r := newRun(t, seed)
	// The payer has 1,000 USD, and the padding fills the log's segments.
	r.load = r.doors.Start(t.Context(), seed, work.Rates{Payments: 60, MaxClients: 6, MaxCents: 3, Padding: 2 << 10})
	for n := range int(kills) {
		r.life(n)
	}
	r.begin(plan{flush: time.Second, snapshot: 2 * time.Second})
	r.load.Finish(time.Now().Add(testkit.Timeout))
	verdict := judge.Judge(r.collectEvidence())

	slices.Sort(r.restart)
	t.Logf("kills by phase: %v; restart: median %s, longest %s", r.killed, r.restart[len(r.restart)/2], slices.Max(r.restart))
	t.Logf("%d payments acknowledged, %d committed, %d timed out", verdict.Total(), verdict.Committed, verdict.TimedOut)
	if verdict.Committed <= verdict.Total()/2 {
		t.Error("a run with so few committed payments proves little")
	}
	for _, finding := range verdict.Findings[:min(30, len(verdict.Findings))] {
		t.Error(finding)
	}
}

// collectEvidence reads the operations store, stops the program, and reads the history and the books.
func (r *run) collectEvidence() (e judge.Evidence) {
	isOpen := func(l judge.Listed) bool { return l.State != "COMMITTED" && l.State != "ABORTED" }
	maxLag := testkit.Scale(testkit.Timeout, 15*time.Second)
	for end := time.Now().Add(maxLag); time.Now().Before(end); time.Sleep(250 * time.Millisecond) {
		e.Listed = list[judge.Listed](r, "transfers")
		if len(e.Listed) >= r.load.Acknowledged() && !slices.ContainsFunc(e.Listed, isOpen) {
			break
		}
	}
	type incident struct {
		ResolvedAt   int64
		ErrorMessage string
	}
	for _, i := range list[incident](r, "incidents") {
		if i.ResolvedAt == 0 {
			r.t.Errorf("an incident is open: %s", i.ErrorMessage)
		}
	}
	if !bytes.Contains(r.call(http.MethodGet, "/api/v1/instances", nil), []byte(contract.PaymentBetweenAccounts)) {
		r.t.Error("the payments did not run the default flow")
	}
	r.end(syscall.SIGTERM, 0)
	notes, err := r.history.Close()
	r.must(err)
	e.Notes, e.Payer, e.Payee = notes, r.books(bank.PayerTenant), r.books(bank.PayeeTenant)
	return e
}

// list reads all pages of a list of the operations API.
func list[T any](r *run, name string) []T {
	all := []T{}
	for after := ""; ; {
		var page struct {
			Items []T
			Next  string
		}
		r.must(json.Unmarshal(r.call(http.MethodGet, "/api/v1/"+name+"?limit=1000"+after, nil), &page))
		all = append(all, page.Items...)
		if page.Next == "" {
			return all
		}
		after = "&after=" + page.Next
	}
}

// call makes a request that must succeed, and returns the body of the response.
func (r *run) call(method, path string, body []byte) []byte {
	request, err := http.NewRequestWithContext(r.t.Context(), method, "http://"+r.address.HTTP+path, bytes.NewReader(body))
	r.must(err)
	request.Close = true // the connection would not survive the next kill
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	r.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		r.t.Fatalf("%s %s: %s %s %v", method, path, response.Status, text, err)
	}
	return text
}

// setting reads a number of the environment.
func setting(t *testing.T, name string, otherwise uint64) uint64 {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return otherwise
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s=%q is no number", name, text)
	}
	return n
}
