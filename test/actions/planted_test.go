//go:build integration || slow

package actions

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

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
