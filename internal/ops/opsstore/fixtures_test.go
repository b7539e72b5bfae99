package opsstore_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// many writes a history with payments that end and payments that do not.
func many(instances int64) []record.Record {
	s := &stream{now: 1000}
	for i := range instances {
		key := 10 * (i + 1)
		s.start(key)
		s.variables(key, fmt.Sprintf(`{"transactionId":"t-%d","amount":{"amount":"1.00","currency":"EUR"}}`, key))
		s.element(key, key+1, "task", record.ElementActivating)
		if before := key - 50; before > 0 {
			s.variables(before, `{"hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`)
			s.element(before, before+1, "task", record.ElementCompleted)
			s.end(before, record.ElementCompleted)
		}
	}
	return s.records
}

// wanted is what a file holds of records.
func wanted(t *testing.T, records []record.Record) string {
	t.Helper()
	file := open(t, opstest.NewFile(t))
	defer file.Close()
	send(t, file, records, atEnd(records))
	return content(t, file)
}
