package cli

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// storedEvents returns the events of the feed one by one, because each flush ends a block.
func storedEvents(t *testing.T, tx *sql.Tx) (all []string) {
	t.Helper()
	decoder, _ := zstd.NewReader(nil) // it fails only for invalid options
	defer decoder.Close()
	for _, block := range texts(t, tx, "SELECT events FROM event_blocks ORDER BY partition, position") {
		text, err := decoder.DecodeAll([]byte(block), nil)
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
	return all
}
