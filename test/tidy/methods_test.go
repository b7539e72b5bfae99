package tidy

import (
	"fmt"
	"go/token"
	"go/types"
	"testing"

	"golang.org/x/tools/go/packages"
)

func TestAnOversizedTypeMayNotGrow(t *testing.T) {
	house := &House{Root: t.TempDir(), Fset: token.NewFileSet()}
	file := house.Fset.AddFile(house.Root+"/a/a.go", -1, 1)
	pkg := types.NewPackage("a", "a")
	big := types.NewNamed(types.NewTypeName(file.Pos(0), pkg, "big", nil), types.NewStruct(nil, nil), nil)
	pkg.Scope().Insert(big.Obj())
	house.Packages = []*Package{{Package: &packages.Package{Types: pkg}, Path: "a", Files: []*File{{Path: "a/a.go"}}}}
	expect := func(methods, offences int) {
		t.Helper()
		for big.NumMethods() < methods {
			signature := types.NewSignatureType(nil, nil, nil, nil, nil, false)
			big.AddMethod(types.NewFunc(token.NoPos, pkg, fmt.Sprint("unexported", big.NumMethods()), signature))
		}
		if found := checkMethods(house); len(found) != offences {
			t.Errorf("with %d methods: got %v, want %d offences", methods, found, offences)
		}
	}

	update := func() {
		t.Helper()
		if err := WriteBaselines(house); err != nil {
			t.Fatal(err)
		}
	}

	expect(maxMethods, 0)
	expect(maxMethods+1, 1)
	update() // exempts no further type
	expect(maxMethods+1, 1)

	if err := house.writeBaseline(methodsBaseline, []string{fmt.Sprint("a.big ", maxMethods+3)}); err != nil {
		t.Fatal(err)
	}
	expect(maxMethods+2, 0)
	update() // lowers the limit to the type's size
	expect(maxMethods+3, 1)
	update() // does not raise it again
	expect(maxMethods+3, 1)
}
