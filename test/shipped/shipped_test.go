// Package shipped holds the connectors that come with payhub against the contract kit of connector authors, and the page that
// says what each passes (docs/reference/conformance/connectors.md) against what the kit finds.
package shipped

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/sdktest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var update = flag.Bool("update", false, "write docs/reference/conformance/connectors.md")

// connector is a row of the page: a job type that changes something outside, and what it stands for.
type connector struct {
	subject sdktest.Subject
	also    string // job types that are served by the same code
}

// connectors are those that are proven here.
func connectors() []connector {
	var all []connector
	for _, of := range [][]connector{general(), accountSystems(), accountSystemsOfPaymentHub(), schemes()} {
		all = append(all, of...)
	}
	return all
}

func TestShippedConnectorsKeepTheContract(t *testing.T) {
	all := connectors()
	rows := make([]string, len(all))
	t.Run("kit", func(t *testing.T) {
		for i, c := range all {
			t.Run(c.subject.JobType, func(t *testing.T) {
				t.Parallel()
				rows[i] = line(t, c)
			})
		}
	})
	if !t.Failed() {
		compare(t, rows)
	}
}

// line plays the kit's rows and says what came out.
func line(t *testing.T, c connector) string {
	held, reasons := 0, []string{}
	for _, row := range sdktest.Rows() {
		err := row.Check(c.subject)
		switch {
		case err == nil:
			held++
		case errors.Is(err, sdktest.ErrNotApplicable):
			why := strings.TrimPrefix(err.Error(), sdktest.ErrNotApplicable.Error()+": ")
			reasons = append(reasons, "*"+row.Name+"*: "+why)
		default:
			t.Errorf("%s: %s: %v", row.Name, row.Rule, err)
		}
	}
	names := "`" + c.subject.JobType + "`"
	if c.also != "" {
		names += "; " + c.also
	}
	return fmt.Sprintf("| %s | %d of %d | %s |\n", names, held, len(sdktest.Rows()), strings.Join(reasons, "; "))
}

const page = "../../docs/reference/conformance/connectors.md"

const head = `# Connectors: what is proven of each

Written by ` + "`go test ./test/shipped -update`" + `; a test holds it against what the contract kit finds
([connector-protocol.md](../connector-protocol.md#10-the-contract-kit) has its rows). Each row is played with the connector as it
is shipped, a gateway, and a double of what it calls that fails as real ones do. Rows that do not hold do not get here: the
test fails.

| Job type | Rows that hold | Rows with nothing to check, and why |
|---|---|---|
`

const foot = `
Not in the table:

- Jobs that only ask (look-ups, quotes, ` + "`ams.status`" + ` …) have no effect that could happen twice. They are
  delivered twice and given nonsense by ` + "`sdktest.Contract`" + ` in the tests of their packages.
- ` + "`notify.email`" + `: a mail server knows no keys and answers no questions, so the rows have no target. An e-mail is sent at most once per
  delivery, and a lost answer is said (` + "`sent: unknown`" + `); ` + "`connectors/notify`" + ` tests that.
- Job types of Payment Hub EE that only set variables or send a message into the engine (` + "`send-success-to-channel`" + ` …).

## Health

` + "`GET /health/connectors`" + ` of the management listener does a real read on everything that connectors call: each tenant's account
system, Mojaloop hub, GSMA provider and M-PESA, and the mail server. 200 when each could be read, 503 when one could not, with the
reason. It is no reason to restart payhub or to take it out of service: ` + "`/health/ready`" + ` does not ask it.
`

func compare(t *testing.T, rows []string) {
	want := head + strings.Join(rows, "") + foot
	if *update {
		if err := os.WriteFile(filepath.FromSlash(page), []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := os.ReadFile(filepath.FromSlash(page))
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("docs/reference/conformance/connectors.md is not what the kit finds: go test ./test/shipped -update\n%s", want)
	}
}
