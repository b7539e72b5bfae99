package cli

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// storedEvents returns the events of the feed one by one, because each flush ends a block.
func storedEvents(t *testing.T, tx *sql.Tx) (all []string) {
	t.Helper()
	dictionary, err := os.ReadFile("../../../internal/ops/compact.dict")
	if err != nil {
		t.Fatal(err)
	}
	decoder, _ := zstd.NewReader(nil, zstd.WithDecoderDicts(dictionary)) // it fails only for invalid options
	defer decoder.Close()
	blocks, err := tx.QueryContext(t.Context(), "SELECT events FROM event_blocks ORDER BY partition, position")
	if err != nil {
		t.Fatal(err)
	}
	defer blocks.Close()
	for blocks.Next() {
		var block []byte
		if err := blocks.Scan(&block); err != nil {
			t.Fatal(err)
		}
		text, err := decoder.DecodeAll(block, nil)
		lines := strings.Split(string(text), "\n")
		var events []json.RawMessage
		if err == nil {
			err = json.Unmarshal([]byte(lines[0]), &events)
		}
		if err != nil {
			t.Fatal(err)
		}
		for i, event := range events {
			all = append(all, fmt.Sprintf("event_blocks: %s %s", event, lines[i+1]))
		}
	}
	if err := blocks.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}
