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
CREATE TABLE variables (workflow_instance_key bigint, name text, value text, timestamp bigint);
CREATE TABLE tasks (workflow_instance_key bigint, type text, intent text, timestamp bigint);
INSERT INTO transfers (workflow_instance_key, transaction_id, started_at) VALUES (-1, 'too old', now() - interval '91 days');
INSERT INTO tasks VALUES (-1, 'block-funds', 'CREATED', 1);
`

// What openMF's connectors leave. A word is a completed job, or a variable with its last value. Package observer has the other cases.
const (
	promptSent = "init-transfer transactionFailed=false get-transaction-status "
	deposited  = "transfer-settlement transferSettlementFailed=false"
	holdSent   = "block-funds transferPrepareFailed=false transferCreateFailed=false send-transfer-request-green "
)

var exportCases = []struct {
	table, history string
	running        bool
	want           contract.State
}{
	{"transaction_requests", promptSent + "transferResponse-CREATE={} " + deposited, false, contract.Committed},
	{"transaction_requests", promptSent + "externalId=R1 " + deposited, true, contract.InDoubt},
	{"transaction_requests", promptSent + "externalId=R1 transfer-settlement transferSettlementFailed=true", false, contract.InDoubt},
	{"transaction_requests", `init-transfer transactionFailed=true errorCode="1025"`, false, contract.Aborted},
	{"transaction_requests", "init-transfer transactionFailed=true", false, contract.InDoubt},
	{"transfers", holdSent + "transferState=COMMITTED book-funds", false, contract.Committed},
	{"transfers", holdSent + "transferState=COMMITTED book-funds errorCode=PayerInsufficientBalance", false, contract.InDoubt},
	{"transfers", holdSent + "transferFailed=true release-block transferReleaseFailed=false", false, contract.Aborted},
	{"transfers", holdSent + "transferFailed=true release-block transferReleaseFailed=true", false, contract.InDoubt},
	{"transfers", "block-funds transferPrepareFailed=true errorCode=PayerInsufficientBalance", false, contract.Aborted},
	{"transfers", "payee-commit-transfer-green transferCreateFailed=false payee-transfer-response-green", false, contract.Committed},
	{"transfers", "party-lookup-request-green partyLookupFailed=true", false, contract.Aborted},
	{"transfers", "initiateTransfer transferState=COMMITTED transferCreateFailed=false", false, contract.InDoubt},
	{"transfers", "", false, contract.InDoubt},
}

func TestTheExportGivesAnOutcomeOnlyWhereTheFlagsProveIt(t *testing.T) {
	const request = "channelRequest={\n\t\"amount\":{\"amount\":\"10.50\",\"currency\":\"KES\"}}"
	script := operationsTables
	for i, c := range exportCases {
		script += fmt.Sprintf("INSERT INTO %s VALUES (%d, '%02[2]d', NULL, current_date, CASE WHEN NOT %t THEN now() END, 10.50, 'KES');\n",
			c.table, i, c.running)
		for at, word := range append([]string{request, fmt.Sprintf(`clientCorrelationId="order-%02d"`, i)}, strings.Fields(c.history)...) {
			if name, value, isVariable := strings.Cut(word, "="); isVariable {
				script += fmt.Sprintf("INSERT INTO variables VALUES (%d, '%s', '%s', %d);\n", i, name, value, 10*at+12)
			} else {
				const job = "INSERT INTO tasks VALUES (%d, '%s', 'CREATED', %d), (%[1]d, '%[2]s', 'COMPLETED', %[3]d + 1);\n"
				script += fmt.Sprintf(job, i, word, 10*at+10)
			}
		}
	}
	psql := exec.Command("psql", "-X", "--quiet", "--csv", "-v", "ON_ERROR_STOP=1", ledgertest.PostgresFor(t).URL(""))
	psql.Stdin = strings.NewReader(script + imported.Query)
	export, err := psql.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, export)
	}
	file := func() imported.File {
		return imported.File{Content: bytes.NewReader(export), Zone: time.UTC, Tenant: "green"}
	}
	plan, err := imported.Check(file(), func(line int, _ imported.Row, why error) { t.Errorf("line %d: %v", line, why) })
	if err != nil || plan.Rows != len(exportCases) {
		t.Fatalf("%v: %s", err, export)
	}
	err = plan.Send(file(), func(p imported.Part) error {
		for i, row := range p.Rows {
			if c := exportCases[i]; row.State != c.want || row.RequestID != "order-"+row.TransactionID || row.Amount.Value != "10.50" {
				t.Errorf("%s: %+v, want %s", c.history, row, c.want)
			}
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
