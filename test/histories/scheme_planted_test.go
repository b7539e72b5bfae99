//go:build integration || slow

package histories

import (
	"strings"
	"testing"
)

func TestPlantedBugsTripTheChecksOfTheScheme(t *testing.T) {
	h := parse(`
		hub defaults scheme=mojaloop
		scheme-pay m1 from=ann to=pia amount=26
		scheme-refunds m1 as=n2
		scheme-deposit m3 amount=10
		scheme-deposit m4 amount=10`)
	// The list of payments lacks the returns and m3, and nobody has ordered m4.
	r := replay(t, h, func(w *world) {
		const list = "GET /v1/payments?"
		w.hub.intercept = func(request string) *response {
			if !strings.HasPrefix(request, list) || w.item("m4") == nil || strings.HasSuffix(request, "&") {
				return nil
			}
			delete(w.owners, w.item("m4").id)
			got := w.hub.get(green, strings.TrimPrefix(request, "GET ")+"&")
			got.body = strings.NewReplacer(`"returns"`, `"hidden"`, w.item("m3").id, "hidden").Replace(got.body)
			return &got
		}
	})
	for _, kind := range []string{
		views + ": a payout hides its refund over the scheme",
		views + ": a transfer is committed at the switch, and not at the hub",
		authority + ": a transfer at the switch follows from no order",
	} {
		if !r.has(kind) {
			t.Errorf("the judge does not find %q:\n%s", kind, r)
		}
	}
}
