//go:build integration || slow

package rails

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestADeclaredLayoutIsPreviewedAndSaved(t *testing.T) {
	withHub(t, "after the file was stored without one", setup{}, func(h *hub) {
		h.accepted(h.report("700100200301", `"account":"green-shop"`, "50"))
		h.expectAt("/api/v1/transfers?state=COMMITTED", "700100200301")
		plain := "Date,Reference,Amount,Currency,Balance\n" + currentDay() + ",700100200301/HQ,50.00,USD,150.00\n"
		framed := plain + "Rows,Credits,\n1,1,\n"
		file := filepath.Join(h.t.TempDir(), "bank.csv")
		if err := os.WriteFile(file, []byte(framed), 0o600); err != nil {
			h.t.Fatal(err)
		}
		layout := []string{"--rail", "acme", "--column", "id=#2", "--reference", "{ref}/*", "--end", "Rows"}
		preview := []string{"reconcile", "--tenant", "greenbank", "--date", currentDay(), "--statement", file, "--preview"}
		_, out, errs := h.Command(append(preview, layout...)...)
		for _, want := range []string{"700100200301/HQ 700100200301", "1 rows, 1 matched", "from 100.00 to 150.00", `line 4: "1 | 1"`} {
			if !strings.Contains(out+errs, want) {
				h.t.Errorf("the preview lacks %q:\n%s%s", want, errs, out)
			}
		}

		h.Reconcile("greenbank", plain, "--rail", "acme")
		if repeated := h.Reconcile("greenbank", framed, layout...).Result.Statement.Repeated; repeated != 1 {
			h.t.Errorf("%d rows are known from the first reading", repeated)
		}
		h.ExpectReconciled("greenbank", framed, append(layout, "--replace", "--save-layout", "acme")...)
		h.ExpectReconciled("greenbank", framed)
	})
}
