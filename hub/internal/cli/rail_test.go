package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/scaffold"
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
