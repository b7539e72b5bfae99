package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// scriptedHub runs a command line against a hub that has a response for some paths, and an empty list at any other. A response may
// begin with its status. It returns the command's result and its requests.
func scriptedHub(t *testing.T, responses map[string]string, line string) (code int, output, requests string) {
	t.Helper()
	var mu sync.Mutex
	hub := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a partial body fails the comparison
		mu.Lock()
		defer mu.Unlock()
		requests += fmt.Sprintln(r.Method, r.URL, r.Header.Get("X-CorrelationID")+r.Header.Get("Idempotency-Key"), string(body))
		response, isScripted := responses[r.URL.Path]
		if !isScripted {
			response = `{"items":[]}`
		}
		var status int
		if _, err := fmt.Sscan(response, &status); err == nil {
			w.WriteHeader(status)
			_, response, _ = strings.Cut(response, " ")
		}
		fmt.Fprint(w, response)
	}))
	r := payhub(nil, append(shellWords(line), "--http-address", hub.URL)...)
	hub.Close()
	http.DefaultClient.CloseIdleConnections()
	return r.code, r.out + r.err, requests
}

func TestCommandsAcceptTheConsolesWordsAndTheReleasedOnes(t *testing.T) {
	const order = "payment create --payer 1 --payee 2 --amount 1 --currency USD"
	work := map[string]string{"/api/v1/work/items": `{"items":[{"offers":[{"id":"refuse","path":"/refuse","needsReason":true}]}]}`}
	for line, want := range map[string]string{
		"payment list --state failed":                       "state=ABORTED",
		"payment list --state Paid":                         "state=COMMITTED",
		"payment list --state 'in doubt'":                   "state=IN_DOUBT",
		"payment list --requests --state rejected":          "state=REJECTED",
		"transfer list --state ABORTED":                     "state=ABORTED",
		"action list --state rejected":                      "state=REFUSED",
		"action list --state failed":                        "state=FAILED",
		"action list --state pending-approval":              "state=WAITING",
		"instance list --state cancelled":                   "state=TERMINATED",
		"instance list --flow pay":                          "processDefinitionId=pay",
		"instance list --process pay":                       "processDefinitionId=pay",
		"action reject a --reason r":                        "POST /api/v1/actions/a/refuse",
		"work do approvals:a reject --reason r":             "POST /refuse",
		"payment decide p failed --reason r":                `"decision":"rejected"`,
		"payment decide p succeeded --reason r":             `"decision":"done"`,
		"payment decide p done --reason r":                  `"decision":"done"`,
		"payment refund p --reason r --idempotency-key key": "/refund key ",
		order + " --idempotency-key key":                    "/v1/payments key ",
	} {
		if code, output, requests := scriptedHub(t, work, line); code != 0 || !strings.Contains(requests, want) {
			t.Errorf("%s: exit code %d, %s; want %s in the requests:\n%s", line, code, output, want, requests)
		}
	}
}

func TestAnErrorNamesWhatWasTyped(t *testing.T) {
	const (
		order   = "payment create --payer 07 --payee 2 --amount 1,5 --currency USD"
		lacking = `404 {"error":"/api/v1/transfers/nope/refund was not found"}`
	)
	invalid := func(text string) string {
		return `400 {"error":"` + text + `","cure":"see docs/guides/operate/work.md"}`
	}
	ofOrder := invalid("from.id must be a phone number; amount must be a decimal number")
	responses := map[string]string{
		"/api/v1/instances": invalid(`operations store: invalid filter: a state is ACTIVE, not \"RUNNING\"`),
		"/v1/payments":      ofOrder, "/api/v1/transfers/nope/refund": lacking,
		"/api/v1/actions": invalid(`operations store: invalid page cursor: \"x\"`), "/batch/Summary/b": invalid("Platform-TenantId is unknown"),
	}
	for line, want := range map[string]string{
		order:                                   `--payer "07" must be a phone number; --amount "1,5" must be a decimal number`,
		"payment refund nope --reason r":        `payment refund: "nope" was not found`,
		"payment show ''":                       "takes one payment id, and got an empty argument",
		"payment list --limit ten":              `--limit "ten" is not a number`,
		"action list --after x":                 `list: --after is not the cursor of a page: "x" (HTTP 400) (see payhub action list --help)`,
		"action rejekt a --reason r":            "did you mean payhub action reject?",
		"batch show b --tenant grenbank":        `--tenant "grenbank" is unknown`,
		"batch create f --tenant t --at monday": `--at "monday" is not a date and time`,
		"day show --tenant t --date 31.05.2026": `day show: --date "31.05.2026" is not a day such as 2026-05-31`,
		"day show":                              "day show: --date is missing; --tenant is missing (see payhub day show --help)",
		"break list --date yesterday":           `--date "yesterday" is not a day`,
		"instance list --state running":         `list: a state is ACTIVE, not "running" (HTTP 400)`,
		"balance":                               "did you mean payhub account list?",
		"test":                                  "payhub flow test",
		"action list --from x":                  "unknown flag: --from (see payhub action list --help)",
		"help paymnt":                           "did you mean payhub payment?",
	} {
		if code, output, _ := scriptedHub(t, responses, line); code == 0 || !strings.Contains(output, want) {
			t.Errorf("%s: exit code %d, %q; want %s", line, code, output, want)
		}
	}
}

func TestAnEmptyResultWarnsOfAnUnknownTenant(t *testing.T) {
	const (
		tenants, own = "/api/v1/tenants", `{"items":[{"id":"greenbank"}]}`
		warning      = `"grenbank" is none of your tenants, which are greenbank`
	)
	unreconciled := map[string]string{tenants: own, "/api/v1/day-closes/grenbank/2026-05-31": "404 {}"}
	for _, c := range []struct {
		line      string
		responses map[string]string
		warns     bool
	}{
		{"work list --tenant grenbank", map[string]string{tenants: own}, true},
		{"payment list --any-tenant grenbank", map[string]string{tenants: own}, true},
		{"batch list --tenant grenbank", map[string]string{tenants: own}, true},
		{"day show --tenant grenbank --date 2026-05-31", unreconciled, true},
		{"work list --tenant greenbank", map[string]string{tenants: own}, false},
		{"work list --tenant grenbank", map[string]string{tenants: "403 {}"}, false},
		{"work list --tenant removed", map[string]string{tenants: own, "/api/v1/transfers": `{"items":[{}]}`}, false},
	} {
		_, output, _ := scriptedHub(t, c.responses, c.line)
		if c.warns && !strings.Contains(output, warning) || !c.warns && strings.Contains(output, "your tenants") {
			t.Errorf("%s with %v: %q", c.line, c.responses, output)
		}
	}
}

func TestCompletionOffersStatesAndTenants(t *testing.T) {
	tenants := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"items":[{"id":"greenbank"},{"id":"bluebank"}]}`)
	}))
	defer http.DefaultClient.CloseIdleConnections()
	defer tenants.Close()
	for line, want := range map[string]string{
		"payment list --state":      "RECEIVED RESERVED COMMITTED ABORTED IN_DOUBT :4",
		"batch list --state":        "HELD IN_PROGRESS COMPLETED CANCELLED :4",
		"payment list --any-tenant": "greenbank bluebank :4",
		"account list --tenant":     "greenbank bluebank :4",
	} {
		r := payhub(nil, append(shellWords("__complete --http-address "+tenants.URL+" "+line), "")...)
		if got := strings.Join(strings.Fields(r.out), " "); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestTheEverydayHelpFitsOneScreen(t *testing.T) {
	help := payhub(nil, "--help").out
	if lines := strings.Count(help, "\n"); lines > 23 {
		t.Errorf("the help has %d lines", lines)
	}
	root := rootCommand(&kit.App{})
	for _, name := range everydayCommands {
		if c, _, _ := root.Find([]string{name}); c.Name() != name {
			t.Errorf("there is no command %s", name)
		}
	}
	for path, forms := range kit.FlagForms {
		for flag := range forms {
			if why := mistyped("payhub " + path + " --" + flag); why != "" {
				t.Errorf("flagForms: %s", why)
			}
		}
	}
}
