//go:build integration || slow

package histories

import (
	"strings"
	"testing"
)

func TestPreviewsSayWhatBecomesOfTheMoney(t *testing.T) {
	expect := func(shown string, parts ...string) {
		for _, part := range parts {
			if !strings.Contains(shown, part) {
				t.Errorf("%q is missing in %s", part, shown)
			}
		}
	}
	r := run(t, parseStep("hub defaults"), nil, func(w *world) {
		for _, s := range parse(`
			deposit d1 from=zoe to=shop amount=26 notified=no
			deposit d2 from=zoe to=shop amount=10
			rail-returns d2
			statement`) {
			w.play(s)
		}
		preview := func(row *movement, body object) string {
			d := first(w.openBreaks(), func(d *difference) bool { return d.Break.Item.Reference == row.reference })
			body["ids"], body["reason"] = []string{d.ID}, "a preview"
			return w.hub.post(operator, "/api/v1/breaks/book?dryRun=true", body).body
		}
		in, out := w.rail.movements[0], last(w.rail.movements)
		expect(preview(in, object{"as": "credit", "account": "typo"}), "account-rejects", "goes to suspense")
		expect(preview(in, object{"as": "write-off"}), "which is a gain")
		expect(preview(out, object{"as": "write-off"}), "which is a loss")
		if shown := preview(in, object{"as": "credit", "account": "shop"}); strings.Contains(shown, "account-rejects") {
			t.Errorf("an open account gets a warning: %s", shown)
		}
	})
	if len(r.findings) > 0 {
		t.Errorf("\n%s", r)
	}
}
