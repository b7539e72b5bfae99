package actions

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// The planted bug writes an account's attributes where a batch is decided. On PostgreSQL, and only there, that transaction is read-only.
const (
	plantedFile = "adapters/ams/ledger/attributes.go"
	correctLine = "b.changes.Attributes = append(b.changes.Attributes, attributesRow{Account: id, JSON: string(text)})"
	plantedLine = `if _, err := b.conn.ExecContext(b.ctx, l.store.sql("INSERT INTO account_attributes VALUES (?, ?)"), id, string(text)); ` +
		"err != nil { return none, err }"
)

func withPlantedBug(t *testing.T) []byte {
	source, err := os.ReadFile(filepath.Join(dev.Root(), plantedFile))
	if n := bytes.Count(source, []byte(correctLine)); err != nil || n != 1 {
		t.Fatalf("%s has %q %d times (%v)", plantedFile, correctLine, n, err)
	}
	return bytes.Replace(source, []byte(correctLine), []byte(plantedLine), 1)
}

func TestThePlantedBugStillApplies(t *testing.T) { withPlantedBug(t) }

// The tree stays as it is: the compiler gets an overlay.
func TestThePlantedBugIsCaught(t *testing.T) {
	testkit.Torture(t)
	changed, overlay := filepath.Join(t.TempDir(), "changed.go"), filepath.Join(t.TempDir(), "overlay.json")
	list, _ := json.Marshal(map[string]map[string]string{"Replace": {filepath.Join(dev.Root(), plantedFile): changed}}) // strings only
	for name, content := range map[string][]byte{changed: withPlantedBug(t), overlay: list} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const walk = "TestEveryActionDoesWhatItsPreviewSays"
	out, err := exec.Command("go", "test", "-vet=off", "-overlay", overlay, "-run", walk, ".", "-cases", "^set-attributes$").CombinedOutput()
	for _, want := range []string{"--- FAIL: " + walk + "/cli", "--- FAIL: " + walk + "/api", "set-attributes: "} {
		if !bytes.Contains(out, []byte(want)) {
			t.Fatalf("the walk's output lacks %q (%v):\n%s", want, err, out)
		}
	}
}
