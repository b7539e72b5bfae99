//go:build tidy

package tidy

import (
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/go/packages"
)

func TestOnlyNewAndChangedLinesMustBeNarrow(t *testing.T) {
	pkg := &Package{Package: &packages.Package{Types: types.NewPackage("a", "a")}, Files: []*File{{Path: "a.go"}}}
	house := &House{Root: t.TempDir(), Packages: []*Package{pkg}, Tests: []*File{{Path: "a_test.go"}}}
	write := func(name string, lines ...string) {
		if err := os.WriteFile(filepath.Join(house.Root, name), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	long := strings.Repeat("x", maxColumns)
	if err := house.writeBaseline([]string{fingerprint("old: " + long)}); err != nil {
		t.Fatal(err)
	}

	write("a.go", "old: "+long, "changed: "+long, long, strings.Repeat("é", maxColumns), "\t"+long)
	write("a_test.go", "\t\told:    "+long, "new: "+long) // the old line has moved here, so the one in a.go is a copy
	if err := WriteBaseline(house); err != nil {          // an update must exempt no further line
		t.Fatal(err)
	}
	var got []string
	for _, offence := range checkWidth(house) {
		got = append(got, offence.Where)
	}
	if diff := cmp.Diff([]string{"a_test.go:2", "a.go:1", "a.go:2", "a.go:5"}, got); diff != "" {
		t.Error(diff)
	}
}
