//go:build tidy

package tidy

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestATestFileNeedsTheBuildConstraintOfATier(t *testing.T) {
	for header, offences := range map[string]int{
		"":                               0,
		"//go:build slow":                0,
		"//go:build integration || slow": 0,
		"//go:build (integration || slow) && linux": 0,
		"//go:build slwo":               1,
		"//go:build integraton || slow": 1,
		"//go:build integration":        1,
	} {
		h := &House{Root: t.TempDir(), Tests: []*File{{Path: "a_test.go"}}}
		if err := os.CopyFS(h.Root, fstest.MapFS{"a_test.go": {Data: []byte(header + "\n\npackage a\n")}}); err != nil {
			t.Fatal(err)
		}
		if found := checkTestTags(h); len(found) != offences {
			t.Errorf("%q has the offences %v, want %d", header, found, offences)
		}
	}
}
