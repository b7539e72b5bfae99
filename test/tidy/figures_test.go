//go:build tidy

package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/go/packages"
)

const limitsSource = `package api
const maxBody, maxValues, timeout, share = 64 << 10, 1_500_000, 10_000_000_000, 0.75
var limits = struct{ Depth int }{Depth: 16}
`

const limitsPage = "## Sizes\n" + `
| What | Limit |
|---|---|
| Body | 64 KiB in [version 1](v1.md), nested 16 levels |
| Values | 1.5 million, or 75 percent |
| Time | 10 min |
| Depth | 17 |
| Renamed | 5 |
| Grown | 64 KiB and 3 |
| New | 7 |

## Others

| Unlisted | 9 |
`

const limitsList = `Comment
[limits.md#Sizes]
Body | api.maxBody - api.limits.Depth
Values | api.maxValues api.share
Time | api.timeout
Depth | api.limits.Depth
Renamed | api.gone
Grown | api.maxBody
Removed | api.maxBody
`

func TestFiguresThatDifferFromTheirConstantsAreFound(t *testing.T) {
	house := &House{Root: t.TempDir(), Packages: []*Package{checkedPackage(t, "api", limitsSource)}}
	if err := os.MkdirAll(filepath.Join(house.Root, filepath.Dir(figuresList)), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"limits.md": limitsPage, figuresList: limitsList} {
		if err := os.WriteFile(filepath.Join(house.Root, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for _, offence := range checkFigures(house) {
		got = append(got, offence.What)
	}
	want := []string{
		`the row "Time" says 10 min, but api.timeout is 10000000000`,
		`the row "Depth" says 17, but api.limits.Depth is 16`,
		`the row "Renamed" depends on api.gone, which is no constant: correct ` + figuresList,
		`the row "Grown" has 2 figures, and ` + figuresList + ` names 1 constants`,
		`the row "Removed" has 0 figures, and ` + figuresList + ` names 1 constants`,
		`the row "New" has figures: name their constants in ` + figuresList,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func checkedPackage(t *testing.T, path, source string) *Package {
	t.Helper()
	files := token.NewFileSet()
	syntax, err := parser.ParseFile(files, path+".go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	checked, err := new(types.Config).Check(path, files, []*ast.File{syntax}, info)
	if err != nil {
		t.Fatal(err)
	}
	return &Package{Path: path, Package: &packages.Package{Types: checked, TypesInfo: info}}
}
