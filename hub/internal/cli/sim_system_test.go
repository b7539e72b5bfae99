package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
)

// startSimulator runs a command of sim until the test ends, and gives its URL.
func startSimulator(t *testing.T, args ...string) string {
	t.Helper()
	addresses := filepath.Join(t.TempDir(), "addresses.json")
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan int, 1)
	var out, errs bytes.Buffer
	go func() {
		args := append([]string{"sim"}, append(args, "--listen", "127.0.0.1:0", "--addresses-file", addresses)...)
		ended <- execute(ctx, args, kit.Terminal{In: strings.NewReader(""), Out: &out, Err: &errs})
	}()
	url := ""
	t.Cleanup(func() {
		http.DefaultClient.CloseIdleConnections()
		stop()
		if code := <-ended; code != 0 || !strings.Contains(out.String(), url+"/sim/") {
			t.Errorf("exit code %d, %q %q", code, out.String(), errs.String())
		}
	})
	testkit.Succeeds(t, "the hub", func() error {
		text, err := os.ReadFile(addresses)
		if err != nil {
			return err
		}
		var bound map[string]string
		if err := json.Unmarshal(text, &bound); err != nil {
			return err
		}
		for _, address := range bound {
			url = "http://" + address
		}
		return nil
	})
	return url
}

// repeats runs a simulator two times with a seed and faults of a share: both times the same happens, some of it wrong and some not.
func repeats(t *testing.T, system, faults string, use func(url string)) {
	t.Helper()
	var traces [2]string
	for i := range traces {
		url := startSimulator(t, system, "--seed", "7", "--faults", faults)
		use(url)
		var events []simhub.Event
		fetch(t, url+"/sim/trace", &events)
		for _, e := range events {
			traces[i] += fmt.Sprintln(e.N, e.What, e.Method, e.Path, e.Code, e.Note)
		}
		var plan struct{ Faults []sim.Fault }
		fetch(t, url+"/sim/faults", &plan)
		if f := plan.Faults[0]; f.Hit == 0 || f.Hit == f.Seen {
			t.Errorf("the fault hit %d of %d", f.Hit, f.Seen)
		}
	}
	if traces[0] != traces[1] {
		t.Errorf("with the same seed first this happened:\n%sand then this:\n%s", traces[0], traces[1])
	}
}

// fetch reads what a simulator answers.
func fetch(t *testing.T, url string, into any) {
	t.Helper()
	if status, text := get(t, url); status != http.StatusOK || json.Unmarshal([]byte(text), into) != nil {
		t.Fatalf("%s: %d %s", url, status, text)
	}
}

// goesWrong has the next operation of a running simulator go wrong.
func goesWrong(t *testing.T, url, kind, target string) {
	t.Helper()
	response, err := http.Post(url+"/sim/faults", "application/json", strings.NewReader(`{"kind":"`+kind+`","target":"`+target+`","count":1}`))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusCreated {
		t.Fatalf("%s at %s is answered %d", kind, target, response.StatusCode)
	}
}

// wentWrong says whether a trace has an event.
func wentWrong(t *testing.T, url, what, target string) bool {
	t.Helper()
	var events []simhub.Event
	fetch(t, url+"/sim/trace", &events)
	return slices.ContainsFunc(events, func(e simhub.Event) bool { return e.What == what && e.Note == target })
}

// holdsOnce has an account system hold money while one request of the hold goes wrong: it is held once all the same.
func holdsOnce(t *testing.T, url, kind, target string, system ams.System) {
	t.Helper()
	dollars := money.Amount{Minor: 10_00, Currency: "USD"}
	goesWrong(t, url, kind, target)
	request := ams.HoldRequest{Reference: "t-1", Account: "27710101999", Amount: dollars, Expires: time.Now().Add(time.Hour)}
	for range 5 {
		if _, held := system.Hold(t.Context(), request).Value(); held {
			break
		}
	}
	balance, ok := system.Balance(t.Context(), "27710101999").Value()
	if !ok || balance.Held != dollars || !wentWrong(t, url, kind, target) {
		t.Errorf("with %s at %s the account has %+v", kind, target, balance)
	}
}

// looksUpAgain has an account system behind a simulator repeat what happens when a third of its questions fail.
func looksUpAgain(t *testing.T, name string, at func(url string) ams.System) {
	t.Helper()
	repeats(t, name, "[{kind: unavailable, target: "+name+"/read, share: 0.3}]", func(url string) {
		system := at(url)
		for range 10 {
			system.LookupParty(t.Context(), ams.PartyID{Type: "MSISDN", Identifier: "27713803912"})
		}
	})
}

// providerFails has dev's provider of mobile money refuse questions, with a fault set at the node itself.
func (n *liveNode) providerFails(t *testing.T) {
	t.Helper()
	n.must(t, http.MethodPost, "/sim/faults", `{"kind":"unavailable","target":"gsma/read","share":1}`, nil)
	if status, _ := get(t, "http://"+n.addresses["provider"]+"/heartbeat"); status != http.StatusServiceUnavailable {
		t.Errorf("the provider answers %d while it is unavailable", status)
	}
}

func TestSimulatedSystemsSayWhatIsWrong(t *testing.T) {
	for _, c := range []struct{ system, flag, value, says string }{
		{"gsma", "--faults", "[{kind: lost, target: gsma/transfer, count: 1}]", `kind "lost" is not one of slow, unanswered, unavailable`},
		{"gsma", "--faults", "[{kind: lost, target: mpesa/push, count: 1}]", "is not gsma/OPERATION"},
		{"gsma", "--faults", "[{kind: lost, often: 1}]", `unknown field "often"`},
		{"fineract", "--accounts", "[{phone: '1', balance: much, currency: USD}]", "is not like"},
		{"mpesa", "--accounts", "[{phone: '1', balance: '0.50', currency: KES}]", "whole shillings"},
		{"blnk", "--accounts", "[{phone: '1', balance: '1', currency: USD}, {phone: '1', balance: '1', currency: USD}]", "already exists"},
	} {
		r := payhub(nil, "sim", c.system, "--listen", "127.0.0.1:0", c.flag, c.value)
		if r.code != kit.ExitUsage || !strings.Contains(r.err, c.says) {
			t.Errorf("%s %s %s: %d %s", c.system, c.flag, c.value, r.code, r.err)
		}
	}
}
