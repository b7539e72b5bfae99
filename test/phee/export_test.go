//go:build slow

package phee_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// operationsTables has the columns of Payment Hub EE's operations database that the export reads.
const operationsTables = `CREATE TABLE transfers (
	workflow_instance_key bigint, transaction_id text, clientcorrelationid text, started_at timestamp, completed_at timestamp,
	amount decimal(38,0), currency text, payer_party_id_type text, payer_party_id text, payee_party_id_type text, payee_party_id text);
CREATE TABLE transaction_requests (LIKE transfers, external_id text);
CREATE TABLE variables (workflow_instance_key bigint, name text, value text);
INSERT INTO transfers (transaction_id, started_at) VALUES ('too old', now() - interval '91 days');
`

// exportCases has the values that a flow's variables have had, and the state that they prove.
var exportCases = []struct {
	table, history string
	running        bool
	want           contract.State
}{
	{table: "transaction_requests", history: "transactionFailed=false transferSettlementFailed=false", want: contract.Committed},
	{table: "transaction_requests", history: "transferSettlementFailed=true transferSettlementFailed=false", want: contract.Committed},
	{table: "transaction_requests", history: "transferSettlementFailed=false", running: true, want: contract.InDoubt},
	{table: "transaction_requests", history: "transactionFailed=false transferSettlementFailed=true", want: contract.InDoubt},
	{table: "transaction_requests", history: `transactionFailed=false transactionFailed=true errorCode="1032"`, want: contract.Aborted},
	{table: "transaction_requests", history: "transactionFailed=true transferCreateFailed=true", want: contract.InDoubt},
	{table: "transfers", history: "transferPrepareFailed=false transferState=COMMITTED transferCreateFailed=false", want: contract.Committed},
	{table: "transfers", history: "transferPrepareFailed=false transferState=COMMITTED transferCreateFailed=true", want: contract.InDoubt},
	{table: "transfers", history: "transferPrepareFailed=false transferFailed=true transferReleaseFailed=false", want: contract.Aborted},
	{table: "transfers", history: "transferPrepareFailed=false transferFailed=true transferReleaseFailed=true", want: contract.InDoubt},
	{table: "transfers", history: "partyLookupFailed=false transferPrepareFailed=true", want: contract.Aborted},
	{table: "transfers", history: "partyLookupFailed=true", want: contract.Aborted},
	{table: "transfers", history: "partyLookupFailed=true partyLookupFailed=false", want: contract.InDoubt},
	{table: "transfers", history: "gsmaChannelRequest={} transferState=COMMITTED transferCreateFailed=false", want: contract.InDoubt},
	{table: "transfers", want: contract.InDoubt},
}

func TestTheExportGivesAnOutcomeOnlyWhereTheFlagsProveIt(t *testing.T) {
	script := operationsTables
	for i, c := range exportCases {
		script += fmt.Sprintf("INSERT INTO %s VALUES (%d, '%02[2]d', NULL, current_date, CASE WHEN NOT %t THEN now() END, 250, 'KES');\n",
			c.table, i, c.running)
		for _, change := range append(strings.Fields(c.history), fmt.Sprintf(`clientCorrelationId="order-%02d"`, i)) {
			name, value, _ := strings.Cut(change, "=")
			script += fmt.Sprintf("INSERT INTO variables VALUES (%d, '%s', '%s');\n", i, name, value)
		}
	}
	psql := exec.Command("psql", "-X", "--quiet", "--csv", "-v", "ON_ERROR_STOP=1", ledgertest.PostgresFor(t).URL(""))
	psql.Stdin = strings.NewReader(script + imported.Query)
	export, err := psql.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, export)
	}
	file := func() imported.File { return imported.File{Content: bytes.NewReader(export), Zone: time.UTC} }
	plan, err := imported.Check(file(), func(line int, _ imported.Row, why error) { t.Errorf("line %d: %v", line, why) })
	if err != nil || plan.Rows != len(exportCases) {
		t.Fatalf("%v: %s", err, export)
	}
	err = plan.Send(file(), func(p imported.Part) error {
		for i, row := range p.Rows {
			if c := exportCases[i]; row.State != c.want || row.RequestID != "order-"+row.TransactionID {
				t.Errorf("%s: %+v, want %s", c.history, row, c.want)
			}
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
