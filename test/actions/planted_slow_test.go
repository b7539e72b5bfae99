//go:build slow

package actions

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/test/payments/dev"
)

// The tree stays as it is: the compiler gets an overlay.
func TestThePlantedBugIsCaught(t *testing.T) {
	changed, overlay := filepath.Join(t.TempDir(), "changed.go"), filepath.Join(t.TempDir(), "overlay.json")
	list, _ := json.Marshal(map[string]map[string]string{"Replace": {filepath.Join(dev.Root(), plantedFile): changed}}) // strings only
	for name, content := range map[string][]byte{changed: withPlantedBug(t), overlay: list} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const walk = "TestEveryActionDoesWhatItsPreviewSays"
	planted := exec.Command("go", "test", "-tags=slow", "-vet=off", "-overlay", overlay, "-run", walk, ".", "-cases", "^set-attributes$")
	out, err := planted.CombinedOutput()
	for _, want := range []string{"--- FAIL: " + walk + "/cli", "--- FAIL: " + walk + "/api", "set-attributes: "} {
		if !bytes.Contains(out, []byte(want)) {
			t.Fatalf("the walk's output lacks %q (%v):\n%s", want, err, out)
		}
	}
}
