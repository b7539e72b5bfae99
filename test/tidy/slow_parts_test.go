//go:build tidy

package tidy

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestEachFolderOfTestsNeedsAPartOfTheSlowTier(t *testing.T) {
	h := &House{Root: t.TempDir(), Texts: []string{"test/site/run", "test/modeler/run", "test/new/run"}}
	err := os.CopyFS(h.Root, fstest.MapFS{
		slowTier:   {Data: []byte("tests ./engine/... ./test/phee\ntest/site/run\ngo -C deploy/dist test .\n")},
		"Makefile": {Data: []byte("test/modeler/run\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{"engine/core", "engines", "test/phee", "test/phee/live", "test/phee/live", "deploy/dist"} {
		h.Tests = append(h.Tests, &File{Path: folder + "/a_test.go"})
	}
	var got []string
	for _, o := range checkSlowParts(h) {
		got = append(got, o.Name)
	}
	if want := []string{"engines", "test/new/run", "test/phee/live"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
