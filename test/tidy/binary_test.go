//go:build tidy

package tidy

import (
	"os/exec"
	"strings"
	"testing"
)

func TestTheBinaryImportsNoTestSuite(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", "../../cmd/payhub").Output()
	if err != nil || !strings.Contains(string(out), "payhub/hub/internal/cli\n") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for _, path := range strings.Fields(string(out)) {
		if strings.HasPrefix(path, "github.com/payhub/payhub/test/") || strings.Contains(path, "/internal/testkit") {
			t.Errorf("the binary imports %s", path)
		}
	}
}
