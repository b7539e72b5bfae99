//go:build integration || slow

package payments_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// exportedStates reads the payment events of a file exporter.
func exportedStates(dir string) (states []string, text []byte) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // a folder has none
		text = append(text, content...)
		return nil
	})
	for line := range bytes.Lines(text) {
		var event struct{ Data struct{ State string } }
		if json.Unmarshal(line, &event) == nil && event.Data.State != "" {
			states = append(states, event.Data.State)
		}
	}
	return states, text
}

func TestPaymentEventsCanBeExportedAlone(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		p := dev.Start(t, "", "--exporters", fmt.Sprintf("[{kind: file, dir: %q, payments: true, filter: {records: [none]}}]", dir))
		p.AwaitEnd(p.Begin("alone", dev.TransferBody("10.50", "USD")))
		testkit.Contains(t, "RECEIVED RESERVED COMMITTED", func() string {
			states, _ := exportedStates(dir)
			return strings.Join(states, " ")
		})
		if _, text := exportedStates(dir); bytes.Contains(text, []byte(`"valueType"`)) {
			t.Errorf("the stream has records: %s", text)
		}
		key := strings.TrimSpace(dev.Run(t, nil, "audit", "key", "--data", p.Data).Out)
		if r := dev.Run(t, nil, "audit", "verify", dir, "--exporter", "file", "--public-key", key, "--management-address", p.Addresses.Management); r.Code != 0 {
			t.Errorf("audit verify: %+v", r)
		}
	})
}
