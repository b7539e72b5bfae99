//go:build slow

package connectors

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"
)

// These are the lowest versions in pyproject.toml, and the Jackson of Spring Boot 3.5.0. TestClientLibraries has the newest.
func TestClientLibrariesWithOtherDependencies(t *testing.T) {
	testClientLibraries(t, []clientLanguage{
		{"java", "Shop.java", func(p project) (_, _ []string) { return buildJavaClientWith(p, "2.19.0") }},
		{"python", "shop.py", func(p project) (_, _ []string) {
			return buildPythonClientWith(p, "httpx==0.28.0 pydantic==2.14.0 standardwebhooks==1.4.2")
		}},
	})
}

const benchPayment = `{"id":"p","kind":"payout","state":"COMMITTED","version":9,"from":{"type":"MSISDN","id":"27710101999"},` +
	`"to":{"type":"MSISDN","id":"254708374149","institution":"simrail"},"amount":"1.25","currency":"USD","fees":[],"legs":[` +
	`{"id":"payer","side":"debit","role":"payer","amount":"1.25","currency":"USD","tenant":"greenbank","state":"done"},` +
	`{"id":"payee","side":"credit","role":"payee","amount":"1.25","currency":"USD","tenant":"greenbank","state":"done"}],` +
	`"links":{},"createdAt":"2030-01-31T08:00:00Z"}`

// servePayments responds at once. Its list has as many payments as the parameter reference names.
func servePayments(w http.ResponseWriter, r *http.Request) {
	const pageSize = 200
	total, err := strconv.Atoi(r.FormValue("reference"))
	if err != nil {
		fmt.Fprint(w, benchPayment)
		return
	}
	fmt.Fprint(w, `{"items":[`, strings.Repeat(benchPayment+",", pageSize-1), benchPayment, `]`)
	if done, _ := strconv.Atoi(r.FormValue("after")); done+pageSize < total { // The first page has no cursor.
		fmt.Fprintf(w, `,"next":"%d"`, done+pageSize)
	}
	fmt.Fprint(w, `}`)
}

// Each program reads a payment in alternating rounds, with a bare HTTP call that parses the JSON and with the library. It prints
// its process's CPU time for each after a warm-up, and then its bytes in use at the last of 10,000 and of 100,000 listed payments.
func TestClientLibrariesAreCheap(t *testing.T) {
	const mostCost, mostGrowth = 1.5, 2 << 20
	server := httptest.NewServer(http.HandlerFunc(servePayments))
	defer server.Close()
	tests, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for language, script := range map[string]string{
		"go": `tar -xzf packages/*.tar.gz && cp $0/testdata/bench.go . && go mod init bench
			go mod edit -replace github.com/payhub/payhub/connectors/client=./payhub-client-go && go mod tidy && go run .`,
		"java": `mvn -q -B -f packages/*.pom dependency:copy-dependencies -DoutputDirectory=. && echo
			java -cp 'packages/*' $0/Bench.java`,
		"python": `python3 -m venv .venv && .venv/bin/pip install -q --no-compile packages/*.whl && .venv/bin/python $0/bench.py`,
		"typescript": `echo {} >package.json && npm install --no-audit --no-fund --ignore-scripts --prefer-offline ./packages/*.tgz
			cp $0/bench.mjs . && node --expose-gc bench.mjs`,
	} {
		t.Run(language, func(t *testing.T) {
			p := project{t, t.TempDir(), tests}
			p.packageClient(language)
			lines := strings.Split(strings.TrimSpace(p.must("env", "HUB_URL="+server.URL, "sh", "-ec", script, tests+"/client")), "\n")
			var bare, library, few, many float64
			if _, err := fmt.Sscan(lines[len(lines)-1], &bare, &library, &few, &many); err != nil {
				t.Fatalf("it prints %q: %v", lines, err)
			}
			t.Logf("a call costs %.2f bare ones; iterating takes %.1f MB, and then %.1f MB", library/bare, few/1e6, many/1e6)
			if library > mostCost*bare || many > few+mostGrowth {
				t.Error("the library is too costly")
			}
		})
	}
}
