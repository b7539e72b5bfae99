package api

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

// Every code that an answer can have is in the one table, with a category.
func TestEveryCodeIsInTheTable(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "codes.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || !strings.HasPrefix(spec.Names[0].Name, "code") {
			return true
		}
		code, err := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
		if err != nil {
			t.Fatal(err)
		}
		if found++; categories[code] == "" {
			t.Errorf("%s is in no category", code)
		}
		return true
	})
	if found < 20 {
		t.Errorf("only %d codes were found", found)
	}
	for _, code := range contract.Codes() {
		for _, step := range []string{contract.VarPayerLookup, contract.VarPayeeLookup, contract.VarHold, contract.VarCredit, ""} {
			if reason := ErrorCode(contract.Status{State: contract.Aborted, Code: code, Step: step}); categories[reason] == "" {
				t.Errorf("%s at %s is told as %q, which is in no category", code, step, reason)
			}
		}
	}
}
