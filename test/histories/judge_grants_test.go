//go:build integration || slow

package histories

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// judgeGrants compares what flows have started under named grants with the world's own table of them, and with the places' books.
func (w *world) judgeGrants() {
	if !w.hasGrants() {
		return
	}
	started := filter(w.payments, w.isGranted)
	for _, p := range started {
		w.judgeGranted(p)
	}
	for _, parent := range filter(w.payments, func(p *payment) bool { return p.final() && !p.onlyBlue && !w.isGranted(p) }) {
		own := filter(started, func(p *payment) bool { return p.Links.StartedBy == parent.transfer() })
		w.judgeAccounting(parent, own)
		w.judgeBounds(parent, own)
	}
	w.judgeDailyLimits(started)
}

// postedBy returns what a payment has added to each account, by the places' books.
func (w *world) postedBy(p *payment) map[string]cents {
	sums := map[string]cents{}
	for _, e := range w.entries() {
		if strings.HasPrefix(e.Reference, p.transfer()) {
			sums[e.Account] += e.change()
		}
	}
	maps.DeleteFunc(sums, func(_ string, sum cents) bool { return sum == 0 })
	return sums
}

func (w *world) hasEntry(p *payment, matches func(entry) bool) bool {
	return slices.ContainsFunc(w.entries(), func(e entry) bool { return strings.HasPrefix(e.Reference, p.transfer()) && matches(e) })
}

func (e entry) isRelease() bool { return e.Hold != "" && e.Direction == "" }

func (e entry) isDebit() bool { return e.change() < 0 }

// creditedBy returns the sum of a payment's credits.
func (w *world) creditedBy(p *payment) (sum cents) {
	for _, change := range w.postedBy(p) {
		sum += max(change, 0)
	}
	return sum
}

func (w *world) judgeGranted(p *payment) {
	m, parent := w.owners[p.ID], w.paymentNamed(p.Links.StartedBy)
	if parent == nil || m == nil {
		w.fail(authority, "a payment under a grant has no parent", m, "%s", p.ID)
		return
	}
	s, isKnown := w.startOf(parent, p)
	if !isKnown {
		w.fail(authority, "a payment that earns nothing uses a grant", m, "the %s %s has started %s", parent.Kind, parent.ID, p.ID)
		return
	}
	if slices.ContainsFunc(w.sequelsOf(p), func(later *payment) bool { return later.Kind == "refund" }) {
		w.fail(authority, "a payment under a grant is refunded", m, "%s", p.ID)
	}
	isUnfunded := s.grant.from == promotions && p.Failure.Code == "INSUFFICIENT_FUNDS"
	isNamed := strings.Contains(strings.Join(slices.Collect(maps.Values(w.read)), "\n"), p.ID)
	if isUnfunded && !isNamed {
		w.fail(owed, "no item names a start that its fixed account could not pay", m, "%s", p.ID)
	}
	if p.State != committed {
		return
	}
	amount := p.Amount
	if s.amount != nil {
		amount = s.amount(parent.Amount)
	}
	if posted := w.postedBy(p); !maps.Equal(posted, map[string]cents{m.payer: -amount, m.payee: amount}) {
		w.fail(authority, "a start has posted other than its flow and its grant say", m, "%s of %s has posted %v", s.name, amount, posted)
	}
	w.judgeTakeBacks(parent, p, s.grant)
}

// judgeAccounting requires that each start of a flow is one payment or a listed failure, and that its parent shows which.
func (w *world) judgeAccounting(listed *payment, started []*payment) {
	m, parent := w.owners[listed.ID], &payment{}
	if !w.hub.get(green, "/v1/payments/"+listed.ID).into(parent) {
		return // judgeViews reports that.
	}
	if !slices.Equal(parent.FailedStarts, listed.FailedStarts) || !slices.Equal(parent.Links.Started, listed.Links.Started) {
		w.fail(views, "the starts differ in the list", m, "%+v is listed as %+v", parent, listed)
	}
	hasFailed := func(name string) bool {
		return slices.ContainsFunc(parent.FailedStarts, func(f failedStart) bool { return f.Name == name })
	}
	for _, id := range parent.Links.Started {
		if w.paymentNamed(id) == nil {
			w.fail(views, "a payment links a start that does not exist", m, "%s links %s", parent.ID, id)
		}
	}
	byName := map[string]int{}
	for _, p := range started {
		if byName[p.Reference]++; byName[p.Reference] > 1 {
			w.fail(once, "one start has made two payments", m, "%s of %s", p.Reference, parent.ID)
		}
		if !slices.Contains(parent.Links.Started, p.ID) {
			w.fail(views, "a payment hides its start", m, "%s lacks the %s %s", parent.ID, p.Reference, p.ID)
		}
		isReviewed := parent.State == committed && w.settings.options["waits"] != "after" // That follows the flow's end.
		if p.State == committed && hasFailed(p.Reference) || p.State == aborted && isReviewed && !hasFailed(p.Reference) {
			w.fail(views, "failedStarts differs from a start", m, "the %s %s is %s: %v", p.Reference, p.ID, p.State, parent.FailedStarts)
		}
	}
	if parent.State != committed || !w.hasRunItsFlow(parent) {
		return
	}
	for _, s := range w.flowOf(parent).starts {
		if byName[s.name] == 0 && !hasFailed(s.name) {
			w.fail(owed, "a start is neither paid nor listed as failed", m, "%s of the %s %s", s.name, parent.Kind, parent.ID)
		}
	}
}

// hasRunItsFlow reports whether a payment has certainly committed within greenbank's flow. A rejected step ends that, and the settlement
// then pays into suspense.
func (w *world) hasRunItsFlow(p *payment) bool {
	if w.hasProducts() {
		return w.hasRunItsHooks(p)
	}
	isBluebanks := slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Side == "debit" && l.Tenant == blue })
	wasInterrupted := w.mayLackFlow[p.ID] || w.hasEntry(p, entry.isRelease) || w.postedBy(p)[suspense] != 0
	return !isBluebanks && !wasInterrupted
}

// judgeBounds checks the starts of one parent under each grant. One that has failed still counts.
func (w *world) judgeBounds(parent *payment, started []*payment) {
	sums := map[grant]cents{}
	for _, p := range started {
		s, isKnown := w.startOf(parent, p)
		if !isKnown {
			continue
		}
		sums[s.grant] += max(p.Amount, w.creditedBy(p))
		leg := parent.Legs[slices.Index([]string{"payer", "payee"}, s.grant.party())]
		if sums[s.grant] > min(s.grant.most, leg.Amount) {
			w.fail(authority, "the starts of a payment exceed their grant", w.owners[p.ID], "%s has started %s", parent.ID, sums[s.grant])
		}
	}
}

// judgeDailyLimits leaves out the starts of an ABORTED parent, which the hub takes back and a limit forgets.
func (w *world) judgeDailyLimits(started []*payment) {
	sums := map[string]cents{}
	for _, p := range started {
		m, parent := w.owners[p.ID], w.paymentNamed(p.Links.StartedBy)
		if m == nil || parent == nil || parent.State == aborted {
			continue
		}
		s, isKnown := w.startOf(parent, p)
		key := fmt.Sprint(p.Grant, " from ", m.payer, " to ", m.payee, " on ", p.CreatedAt.UTC().Format(time.DateOnly))
		if sums[key] += w.creditedBy(p); isKnown && s.grant != welcome && sums[key] > s.grant.perDay {
			w.fail(authority, "a grant exceeds its limit", m, "the %s is %s", key, sums[key])
		}
	}
}

// takeBacksOf returns the corrections that the hub has made of a grant's money by itself.
func (w *world) takeBacksOf(m *money) []*payment {
	return filter(w.paymentsOf(m), func(p *payment) bool {
		return p.Kind == "correction" && p.State == committed && strings.HasPrefix(p.CreatedBy, "flow:")
	})
}

func (w *world) countGranted() (granted, takenBack int) {
	for _, p := range filter(w.payments, func(p *payment) bool { return w.isGranted(p) && p.State == committed }) {
		granted, takenBack = granted+1, takenBack+len(w.takeBacksOf(w.owners[p.ID]))
	}
	return granted, takenBack
}

// judgeTakeBacks requires the hub to have taken back what is due at the end, and no more than was ever due. The two differ because it
// pays nothing again after a late success or an undo.
func (w *world) judgeTakeBacks(parent, p *payment, g grant) {
	m := w.owners[p.ID]
	var least, most, taken cents
	if g.from == promotions {
		least, most = w.shareAtEnd(parent, p.Amount), w.largestShare(parent, p.Amount)
	}
	if parent.State == aborted {
		least = p.Amount
	}
	if w.wasAborted[parent.ID] || w.hasEntry(parent, entry.isRelease) { // After a hurried step the hub is not observed.
		most = p.Amount
	}
	for _, back := range w.takeBacksOf(m) {
		taken += w.creditedBy(back)
	}
	switch {
	case taken < least:
		w.fail(owed, "too little of a grant is taken back", m, "%s is due, and %s is taken", least, taken)
	case taken > most:
		w.fail(once, "too much of a grant is taken back", m, "%s was due, and %s is taken", most, taken)
	}
}

// shareAtEnd is the part of a start that stands for what the payer or the rail has back of its parent, rounded down. A return whose row
// an approver has booked as something else does not count, because the hub cannot know it.
func (w *world) shareAtEnd(parent *payment, start cents) cents {
	m := w.owners[parent.ID]
	moved, returned := w.movedAtRail(parent)
	whole, back := max(parent.Amount, moved), w.refundsOf(parent)
	if !m.isUnlinked() {
		back += returned + max(parent.Amount-moved, 0)
	}
	return start * min(back, whole) / whole
}

// largestShare also counts what may have gone back only for a while: a refund or a return that was booked, and a correction to the payer
// or the rail.
func (w *world) largestShare(parent *payment, start cents) cents {
	moved, returned := w.movedAtRail(parent)
	var refunded, booked cents
	for _, later := range filter(w.payments, func(later *payment) bool { return later.Links.Original == parent.ID }) {
		switch {
		case later.State != committed && !w.hasEntry(later, entry.isDebit):
		case later.Kind == "refund":
			refunded += later.Amount
		case later.Kind == "return":
			booked += inDollars(later.Amount, later.Currency)
		}
	}
	back := refunded + max(booked, returned+max(parent.Amount-moved, 0)) + w.correctedBack(parent, w.owners[parent.ID].payer)
	return start * min(back, parent.Amount) / parent.Amount
}

func (w *world) refundsOf(parent *payment) (sum cents) {
	for _, later := range w.sequelsOf(parent) {
		if later.Kind == "refund" {
			sum += later.Amount
		}
	}
	return sum
}

// movedAtRail returns what the rail's books have for a payment, and what it has given back of that. A payment between accounts has moved
// its amount. Of two rails that have paid one payout, the one that has kept more counts.
func (w *world) movedAtRail(p *payment) (moved, returned cents) {
	if !slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Rail != "" }) {
		return p.Amount, 0
	}
	for _, row := range filter(w.rail.movements, func(row *movement) bool { return w.standsFor(p, row) }) {
		var back cents
		for _, given := range w.rail.returnsOf(row) {
			back += abs(given.amount)
		}
		if abs(row.amount)-back >= moved-returned {
			moved, returned = abs(row.amount), back
		}
	}
	return moved, returned
}

// correctedBack is what corrections have ever moved of a payment's money to its payer, or to the position of its rail.
func (w *world) correctedBack(p *payment, payer string) (sum cents) {
	movesIt := func(later *payment) bool { return later.Kind == "correction" || later.Kind == "assignment" }
	for _, later := range filter(w.sequelsOf(p), movesIt) {
		if later.has("credit", rolePosition) || later.postings()[payer] > 0 {
			sum += later.Amount
		}
		sum += w.correctedBack(later, payer)
	}
	return sum
}
