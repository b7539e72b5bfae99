//go:build slow

package histories

import "testing"

// TestSlowHistories plays those that take more than about two seconds of a core.
func TestSlowHistories(t *testing.T) {
	playScripts(t, findScripts(t, "testdata/slow/*.history"))
}
