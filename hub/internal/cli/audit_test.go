package cli

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/hub/internal/cli/backups"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// exportPayment sends the life of a small payment to a sink. It gives what the engine then knows to be delivered.
func exportPayment(t *testing.T, exporter string, sink audit.Sink, key ed25519.PrivateKey) (heads []byte) {
	t.Helper()
	e := audit.New(sink, audit.Options{Key: key, Version: "8.8.0"})
	err := errors.Join(e.Configure(export.Context{ID: exporter, Partition: 1}), e.Open(t.Context()))
	process := &record.ProcessInstance{ProcessInstanceKey: 7, ElementID: "pay", BpmnElementType: "PROCESS", FlowScopeKey: -1}
	for i, r := range []record.Record{
		{Key: 7, Intent: record.ElementActivating, Value: process},
		{Key: 8, Intent: record.VariableCreated, Value: &record.Variable{Name: "transactionId", Value: []byte(`"tx-1"`), ScopeKey: 7, ProcessInstanceKey: 7}},
		{Key: 9, Intent: record.VariableCreated, Value: &record.Variable{Name: "amount", Value: []byte(`10.50`), ScopeKey: 7, ProcessInstanceKey: 7}},
		{Key: 7, Intent: record.ElementActivated, Value: process},
		{Key: 9, Intent: record.VariableUpdated, Value: &record.Variable{Name: "amount", Value: []byte(`11`), ScopeKey: 7, ProcessInstanceKey: 7}},
		{Key: 7, Intent: record.ElementCompleted, Value: process},
	} {
		r.Position, r.Timestamp, r.ValueType = int64(i+1), 1797618802734, r.Value.ValueType()
		err = errors.Join(err, e.Export(t.Context(), &r))
	}
	metadata, flushed := e.Flush(t.Context())
	heads, _ = json.Marshal([]actuator.Acknowledged{{ExporterID: exporter, PartitionID: 1, Position: 6, Metadata: metadata}})
	if err = errors.Join(err, flushed, e.Close()); err != nil {
		t.Fatal(err)
	}
	return heads
}

// auditKeys makes the key of a data folder. It gives the public one as the command prints it.
func auditKeys(t *testing.T, data string) (key ed25519.PrivateKey, public string) {
	t.Helper()
	key, err := signingkey.Open(filepath.Join(data, "audit.key"))
	if err != nil {
		t.Fatal(err)
	}
	public = strings.TrimSpace(payhub(nil, "audit", "key", "--data", data).out)
	if len(public) < ed25519.PublicKeySize {
		t.Fatalf("the key is %q", public)
	}
	return key, public
}

// auditFiles writes the life of a small payment as a file exporter does. It gives the folder, the arguments that every
// command needs, and the file with the records.
func auditFiles(t *testing.T) (arguments, records string) {
	t.Helper()
	dir := t.TempDir()
	key, public := auditKeys(t, filepath.Join(dir, "data"))
	sinks, err := file.New(file.Settings{Dir: filepath.Join(dir, "audit")})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "heads"), exportPayment(t, "file", sinks(), key), 0o600); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "audit") + " --public-key " + public, filepath.Join(dir, "audit", "file-1", "00000001.jsonl")
}

func TestAuditVerifyNamesWhatIsWrong(t *testing.T) {
	arguments, records := auditFiles(t)
	arguments = "audit verify " + arguments + " --heads " + filepath.Join(filepath.Dir(filepath.Dir(filepath.Dir(records))), "heads")
	text, err := os.ReadFile(records)
	if err != nil {
		t.Fatal(err)
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	for _, c := range []struct {
		left [][]byte
		code int
		want string
	}{
		{lines, 0, "partition 1 of exporter file: complete from 1 to 6, 6 known to be delivered"},
		{append(lines[:2:2], lines[3:]...), 1, "gap at 3: missing"},
		{lines[:5], 1, "end missing: 2 to 6 was delivered and is missing"},
		{[][]byte{bytes.Replace(text, []byte("10.50"), []byte("90.50"), 1)}, 1, "altered at 2 to 3"},
		{[][]byte{lines[0], lines[2], lines[1], lines[3], lines[4], lines[5]}, 1, "swapped at 3"},
	} {
		if err := os.WriteFile(records, bytes.Join(c.left, nil), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := payhub(nil, strings.Fields(arguments)...); r.code != c.code || !strings.Contains(r.out, c.want) {
			t.Errorf("exit code %d: %s%s, want %s", r.code, r.out, r.err, c.want)
		}
	}
}

func TestAuditReplayShowsVariablesAsTheyWere(t *testing.T) {
	arguments, records := auditFiles(t)
	arguments = "audit replay --payment tx-1 " + arguments
	r := payhub(nil, strings.Fields(arguments+" -o json")...)
	var got backups.ReplayedInstance
	if err := json.Unmarshal([]byte(r.out), &got); err != nil || len(got.Steps) != 2 {
		t.Fatalf("%d, %v: %s%s", r.code, err, r.out, r.err)
	}
	if before, after := string(got.Steps[0].Variables["amount"]), string(got.Steps[1].Variables["amount"]); before != "10.50" || after != "11" {
		t.Errorf("the amount was %s, then %s", before, after)
	}
	text, _ := os.ReadFile(records)
	if err := os.WriteFile(records, bytes.Replace(text, []byte("10.50"), []byte("90.50"), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := payhub(nil, strings.Fields(arguments)...); r.code != 1 || !strings.Contains(r.err, "the stream is not complete where the payment is") {
		t.Errorf("exit code %d: %s%s", r.code, r.out, r.err)
	}
}

func TestAuditTailFilters(t *testing.T) {
	arguments, _ := auditFiles(t)
	r := payhub(nil, strings.Fields("audit tail --follow=false --last 3 --type variable "+strings.Fields(arguments)[0])...)
	if lines := strings.Split(strings.TrimSpace(r.out), "\n"); r.code != 0 || len(lines) != 1 || !strings.Contains(lines[0], "1-5  VARIABLE UPDATED amount = 11") {
		t.Errorf("exit code %d: %s%s", r.code, r.out, r.err)
	}
}
