//go:build slow

package core_test

import "testing"

func TestLargeLoopsComplete(t *testing.T) {
	t.Run("100,000 jobs that collect 90 bytes", func(t *testing.T) { runLoop(t, payLoop, 100_000).wantItems(100_000, receipt) })
	t.Run("100,000 scripts that collect", func(t *testing.T) {
		runLoop(t, itemLoop{kind: "scriptTask", extension: doubleTask, output: collects}, 100_000).wantItems(100_000, doubled)
	})
}
