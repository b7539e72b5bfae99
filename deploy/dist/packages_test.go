package main

import (
	"os/exec"
	"testing"
)

func TestPackageVersionsSortAsReleasesDo(t *testing.T) {
	order := []string{"b26079a2-dirty", "v1.2.3-rc.1", "v1.2.3-rc.1-2-g0fa", "v1.2.3", "v1.2.3-4-gabc", "v1.2.3-4-gabc-dirty", "v1.2.3-10-g123", "1.2.4"}
	for i := 1; i < len(order); i++ {
		older, newer := packageVersion(order[i-1]), packageVersion(order[i])
		if out, err := exec.Command("dpkg", "--compare-versions", older, "lt", newer).CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("%s is not before %s: %v %s", older, newer, err, out)
		}
	}
}
