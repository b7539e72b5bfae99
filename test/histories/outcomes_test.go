//go:build integration || slow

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
		correct-credit d1 as=k3 amount=half to=position`), func(w *world) { played = w })
	if p := played.paymentOf(played.item("k3")); p.State != committed || len(r.findings) > 0 {
		t.Errorf("the correction is %+v\n%s", p, r)
	}
}

// The judge accepts a write-off here, because the rail has broken its contract.
func TestARevisionOverturnsTheRejectionInASubmission(t *testing.T) {
	var played *world
	r := replay(t, parse(`
		hub defaults payouts=submitted
		pay p1 from=ann to=wes amount=26
		seal rail=rejected
		rename-rail
		succeed-late p1 by=push`), func(w *world) { played = w })
	if p := played.paymentOf(played.item("p1")); p.State != committed || len(r.findings) > 0 {
		t.Errorf("the payout is %+v\n%s", p, r)
	}
}
