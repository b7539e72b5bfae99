package histories

import "testing"

// The judge accepts a correction that fails, so this is no kept history.
func TestACorrectionToAPositionOutlastsAnOutage(t *testing.T) {
	var played *world
	r := replay(t, parse(`
		hub defaults
		deposit d1 from=zoe to=shop amount=26
		stall
		correct-credit d1 as=k2 amount=half to=bob
		correct-credit d1 as=k3 to=position`), func(w *world) { played = w })
	if p := played.paymentOf(played.item("k3")); p.State != committed || len(r.findings) > 0 {
		t.Errorf("the correction is %+v\n%s", p, r)
	}
}
