//go:build slow

package oracle

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The JVM does not end when its main thread does, as with a port that is taken.
func TestAnEngineThatFailsAndLivesOnIsReportedWithWhatItSaid(t *testing.T) {
	program := filepath.Join(t.TempDir(), "run")
	script := "#!/bin/sh\necho 'Exception in thread \"main\" java.net.BindException' >&2\nexec sleep 600\n"
	if err := os.WriteFile(program, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Start(program); err == nil || !strings.Contains(err.Error(), "BindException") {
		t.Errorf("the error is %v", err)
	}
}
