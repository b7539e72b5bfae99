package sheet

import "testing"

func TestExportedCellsAreTextInEveryDialect(t *testing.T) {
	for cell, want := range map[string]string{
		"=1+1": "'=1+1", " =1+1": "' =1+1", "a;=1+1": "a;'=1+1", "a\t@x": "a\t'@x", `a;"=1`: `a;'"=1`, "a\n-1": "a\n'-1", "rent; May-June": "rent; May-June",
	} {
		if got := AsText(cell); got != want {
			t.Errorf("%q is exported as %q, want %q", cell, got, want)
		}
	}
}
