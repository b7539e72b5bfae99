package rail_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/connectors/rail/railtest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit"
)

// httpsBank returns a rail whose bank has some files, and passes uploads to a handler.
func httpsBank(t *testing.T, upload http.HandlerFunc, files ...string) (fileRail, *httptest.Server) {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /in", upload)
	mux.HandleFunc("GET /out", func(w http.ResponseWriter, _ *http.Request) {
		var ids []string
		for i := range files {
			ids = append(ids, fmt.Sprintf([]string{`%d`, `"%d"`, `{"id":%d,"size":1}`}[i%3], i))
		}
		fmt.Fprintf(w, "[%s]", strings.Join(ids, ","))
	})
	mux.HandleFunc("GET /out/{id}", func(w http.ResponseWriter, r *http.Request) {
		i, _ := strconv.Atoi(r.PathValue("id"))
		fmt.Fprint(w, files[i])
	})
	server := &httptest.Server{Listener: testkit.StoppableListener(t), Config: &http.Server{Handler: mux}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return openBank(t, iso20022.Options{HTTP: server.Client()}, func(s *iso20022.Settings) {
		s.Portal, s.Statement = false, true
		s.HTTPS = iso20022.HTTPS{URL: server.URL, UploadPath: "/in", ListPath: "/out", FetchPath: "/out/{id}", Token: "hunter2"}
	}), server
}

func TestOnlyAStatusReportRejectsAnUploadOverHTTPS(t *testing.T) {
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{http.StatusAccepted, "{}", "S1 pending"},
		{http.StatusUnprocessableEntity, `{"status":"RJCT"}`, "S1 pending"},
		{http.StatusBadRequest, pain002("RJCT FF01", ""), "S1 rejected OTHER"},
		{http.StatusConflict, pain002("RJCT DUPL", ""), "S1 duplicate"},
		{http.StatusBadRequest, strings.ReplaceAll(pain002("RJCT FF01", ""), "S1", "S2"), "S1 unknown"},
		{http.StatusInternalServerError, "", "S1 unknown"},
		{0, "", "S1 unknown"},
	} {
		bank, server := httpsBank(t, func(w http.ResponseWriter, r *http.Request) {
			if file, _ := io.ReadAll(r.Body); !strings.Contains(string(file), endToEnd(2)) || r.Header.Get("Authorization") != "Bearer hunter2" {
				t.Errorf("the bank got %q with %v", file, r.Header)
			}
			if c.status == 0 {
				panic(http.ErrAbortHandler)
			}
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		})
		result := bank.Submit(t.Context(), submissionOf(2))
		if got := describeResponses([]rail.Response{{Submission: "S1", SubmissionResult: result}}); got != c.want {
			t.Errorf("HTTP %d with %q gives %q, want %q", c.status, c.body, got, c.want)
		}
		endOfMonday := time.Date(2027, 1, 12, 0, 0, 0, 0, time.UTC)
		if result.Result.State == rail.Pending && !result.Result.ExpectedBy.Equal(endOfMonday) {
			t.Errorf("Friday's file is expected by %v", result.Result.ExpectedBy)
		}
		server.Close()
		if got := bank.Submit(t.Context(), submissionOf(2)).Result; got.State != rail.NotSent || strings.Contains(got.Reason, "127.0.0.1") {
			t.Errorf("a bank that is down gives %+v", got)
		}
	}
}

func TestTheISO20022RailPassesTheKit(t *testing.T) {
	bank, _ := httpsBank(t, http.NotFound)
	subject := railtest.Subject{Rail: bank, Amount: eur(1050), Paid: contract.Party{Type: "IBAN", ID: payeeIBAN}, Name: "Ann"}
	var passed []string
	for _, check := range railtest.Checks() {
		switch r := check.Run(t.Context(), subject); r.State {
		case railtest.Failed:
			t.Errorf("%s: %s (%s)", r.Check, r.Found, r.Hint)
		case railtest.Passed:
			passed = append(passed, r.Check)
		}
	}
	if !slices.Contains(passed, "a submission has one file") {
		t.Errorf("only these checks have run: %q", passed)
	}
}

// camt053 writes a page of a day in January 2027, with balances such as "OPBD=9 CLBD=8".
func camt053(day int, balances string, entries ...string) string {
	content := []string{fmt.Sprintf("<FrToDt><ToDtTm>2027-01-%02dT23:59:59</ToDtTm></FrToDt>", day)}
	for _, b := range strings.Fields(balances) {
		const balance = `<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal>`
		content = append(content, fmt.Sprintf(balance, b[:4], b[5:]))
	}
	return camt("Stmt", ownIBAN, append(content, entries...)...)
}

func TestTheStatementOfADayComesFromTheBanksFiles(t *testing.T) {
	paid := camtEntry("11.00 DBIT BOOK B1", camtDetails(endToEnd(1), feeOf50))
	first := camt053(4, "OPBD=100 ITBD=89", paid)
	bank, _ := httpsBank(t, http.NotFound, first, "unreadable", camt("Ntfctn", ownIBAN, paid), first,
		camt053(4, "ITBD=89 CLBD=93", camtEntry("4.00 CRDT BOOK B2", camtDetails(endToEnd(1), returnInfo))),
		camt053(6, "OPBD=93 CLBD=93"), camt053(7, "OPBD=93 ITBD=82", paid))
	for day, want := range map[int]string{
		4: "100.00 EUR..93.00 EUR [{payment P B1  -10.50 EUR  0  } {charge   P -0.50 EUR  0  } {reversal P:return B2 P 4.00 EUR  0  }] <nil>",
		5: "0..0 [] <nil>", // skipped by the bank
		6: "93.00 EUR..93.00 EUR [] <nil>",
		7: "lacks a page",
		8: "no readable camt.053 of 2027-01-08",
		9: "0..0 [] <nil>", // Saturday
	} {
		from := time.Date(2027, 1, day, 0, 0, 0, 0, time.UTC)
		s, err := bank.(rail.StatementReader).Statement(t.Context(), from, from.AddDate(0, 0, 1))
		got := strings.ReplaceAll(fmt.Sprintf("%v..%v %v %v", s.Opening, s.Closing, s.Movements, err), payoutReference(1), "P")
		if !strings.Contains(got, want) {
			t.Errorf("day %d is %q, want %q", day, got, want)
		}
	}
}
