//go:build (integration || slow) && !(linux && amd64)

package crash

import "testing"

func TestNothingIsLostOrDoubledByKills(t *testing.T) {
	t.Skip("the phase that a kill hits is read out of /proc and amd64 stacks: this runs on Linux on amd64 only")
}
