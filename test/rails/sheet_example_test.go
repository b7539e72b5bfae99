//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/examples/sheet-rail/sheet"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// sheetHub is a hub whose rail acme is examples/sheet-rail.
type sheetHub struct {
	isoWay
	url string
	// failsIn counts down to the one request that fails: with 1, it is the next.
	failsIn *atomic.Int32
}

func startWithAdapter(t *testing.T, adapter http.Handler) (_ bankHub, url string) {
	url = hubtest.NewServer(t, adapter).URL
	tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q}]}, bluebank]", url)
	green, _ := v1Clients(startDev(t, "--hub.tenants", tenants))
	return bankHub{v1Client: green}, url
}

func startSheetExample(t *testing.T) sheetHub {
	h := sheetHub{failsIn: &atomic.Int32{}}
	adapter, routes := sheet.Adapter(), http.NewServeMux()
	routes.Handle("/fake/", sheet.FakeProvider(time.Now))
	routes.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if h.failsIn.Add(-1) == 0 {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		adapter.ServeHTTP(w, r)
	})
	h.bankHub, h.url = startWithAdapter(t, routes)
	return h
}

func (b bankHub) saved(content string) (name string) {
	name = filepath.Join(b.t.TempDir(), "response.csv")
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		b.t.Fatal(err)
	}
	return name
}

func TestAPayrollGoesThroughTheSheetExample(t *testing.T) {
	hubtest.Run(t, "manual", func(t *testing.T) {
		h := startSheetExample(t)
		h.approvePayroll("Ada,NL57MOCK0000000004,10.00\n=Ben,NL14MOCK0000000002,20.00\nCy,NL84MOCK0000000003,40.00\n")
		id := h.awaitSubmission("SEALED")
		h.failsIn.Store(1)
		h.expectDenied("HTTP 502", onAcme("download", id, "--file", filepath.Join(t.TempDir(), "none.csv"), "--by", "ada")...)
		exported := string(h.sentFile(id))
		h.failsIn.Store(1)
		if again := string(h.sentFile(id)); again != exported || !strings.Contains(exported, ",'=Ben,") {
			t.Fatalf("the sheet is\n%s\nand its second download is\n%s", exported, again)
		}
		h.failsIn.Store(0)
		results, statement := fakeProviderFile(t, "/fake/results", exported), fakeProviderFile(t, "/fake/statement", exported)

		h.failsIn.Store(1)
		h.expectDenied("cannot read files now", onAcme("upload", h.saved(results), "--reason", "test")...)
		h.deliver(strings.Replace(results, ",error", ",failed", 1))
		h.expectBooks("green-1 1000.00 (held 70.00)")

		h.failsIn.Store(3) // The adapter has read the file for the preview and for its check, and fails when it is applied.
		h.deliver(results)
		h.expectBooks("green-1 990.00 (held 40.00)")
		reconciled := h.deliver(statement)
		h.expectBooks("green-1 950.00")
		h.awaitSubmission("COMPLETED")
		h.expectClean(reconciled)

		// A later statement repeats the debits, and returns a part of the first.
		debit := strings.Split(strings.Split(statement, "\n")[1], ",")
		withReturn := statement + strings.Join([]string{debit[0], "RT1", "reversal", debit[3], "4.00", "USD"}, ",") + "\n"
		h.deliver(withReturn)
		h.deliver(withReturn)
		h.expectBooks("green-1 954.00")
	})
}

func TestTheSheetExamplePassesTheKit(t *testing.T) {
	hubtest.Run(t, "portal", func(t *testing.T) {
		h := startSheetExample(t)
		out := h.run("rail", "test", h.url, "--run", "submission", "--portal", h.url+"/fake/results", "--portal", h.url+"/fake/statement")
		if !strings.Contains(out, "2 passed, 0 failed") {
			t.Errorf("the kit reports:\n%s", out)
		}
	})
}

func TestAnAdapterWithoutFilesGetsNoRequestAboutThem(t *testing.T) {
	hubtest.Run(t, "submissions", func(t *testing.T) {
		b := startFileBank(t, "", "")
		b.pay()
		id := b.sealNow()
		b.awaitSubmission("RECEIVED")
		b.expectDenied("exchanges no files", onAcme("download", id, "--file", b.saved("")+".new", "--by", "ada")...)
		b.expectDenied("exchanges no files", onAcme("upload", b.saved("results"), "--reason", "test")...)
		b.bank.respond(bankHasIt, bankPaid)
		b.awaitSubmission("COMPLETED")
		b.expectCopies(1)
		b.expectBooks("green-1 999.00")
	})
}

func TestAnAdapterSendsAStoredFileAndPollsWithoutADatabase(t *testing.T) {
	hubtest.Run(t, "query", func(t *testing.T) {
		var mu sync.Mutex
		var writes int
		var sent []string
		b, _ := startWithAdapter(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var s struct {
				ProviderReference, ExecutionDate string
				File                             struct{ Name string }
				Members                          []struct{ ShortReference string }
			}
			_ = json.NewDecoder(r.Body).Decode(&s) // The capabilities have no body.
			mu.Lock()
			defer mu.Unlock()
			switch {
			case r.URL.Path == "/capabilities":
				fmt.Fprint(w, `{"operations":["payout"],"submissions":{"files":true,"queryWithMembers":true,"dropsDuplicates":true}}`)
			case strings.HasSuffix(r.URL.Path, "/file"):
				if writes++; writes > 1 {
					fmt.Fprintf(w, `{"name":"file-%d","content":"eA=="}`, writes)
				}
			case r.Method == http.MethodPut:
				if sent = append(sent, s.File.Name); len(sent) > 1 {
					fmt.Fprint(w, `{"state":"pending","providerReference":"B 7"}`)
				}
			case strings.HasSuffix(r.URL.Path, "/query") && s.ProviderReference == "B 7" && s.ExecutionDate != "":
				fmt.Fprintf(w, `{"state":"done","members":[{"reference":%q,"state":"rejected"}]}`, s.Members[0].ShortReference)
			default:
				w.WriteHeader(http.StatusBadGateway)
			}
		}))
		b.pay()
		b.pay()
		time.Sleep(2 * time.Second)
		b.sealNow()
		b.awaitSubmission("COMPLETED")
		b.expectBooks("green-1 999.00")
		mu.Lock()
		defer mu.Unlock()
		if fmt.Sprint(sent) != "[file-2 file-2]" {
			t.Errorf("the copies have the files %q", sent)
		}
	})
}

func fakeProviderFile(t *testing.T, path, exported string) string {
	response := httptest.NewRecorder()
	sheet.FakeProvider(time.Now).ServeHTTP(response, httptest.NewRequest(http.MethodPost, path, strings.NewReader(exported)))
	if response.Code != http.StatusOK {
		t.Fatalf("%s returned %d %s", path, response.Code, response.Body)
	}
	return response.Body.String()
}
