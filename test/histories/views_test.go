//go:build integration || slow

package histories

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// judgeViews compares each payment of /v1 with the books, and every other view with /v1.
func (w *world) judgeViews() {
	feed := &receiver{latest: map[string]payment{}, seen: map[string]bool{}}
	for _, e := range list[event](w.hub, green, "/v1/events?") {
		feed.add(e)
	}
	type listing struct{ TransactionID, State string }
	console := map[string]string{}
	for _, l := range list[listing](w.hub, operator, "/api/v1/transfers?") {
		console[l.TransactionID] = l.State
	}
	for _, listed := range filter(w.payments, func(p *payment) bool { return !p.onlyBlue }) {
		m, p := w.owners[listed.ID], &payment{}
		if got := w.hub.get(green, "/v1/payments/"+listed.ID); !got.into(p) {
			w.fail(views, "a listed payment cannot be read", m, "%s: %s", listed.ID, got)
			continue
		}
		w.judgeLegs(p)
		others := map[string]*payment{"the list": listed, "the feed": feed.payment(p.ID), "the webhook": w.receiver.payment(p.ID)}
		for view, other := range others {
			if p.final() && (other.State != p.State || !maps.Equal(other.postings(), p.postings())) {
				w.fail(views, view+" differs from the payment", m, "%+v is shown as %+v", p, other)
			}
		}
		if state := console[p.transfer()]; state != p.State && len(p.Legs) > 0 {
			w.fail(views, "/api/v1 differs from the payment", m, "the %s %s is %s, and is shown as %q", p.Kind, p.ID, p.State, state)
		}
		w.judgeTakenBack(p)
		w.judgeSequels(p)
		w.judgeSequels(listed)
	}
	for _, it := range w.items {
		w.judgeItem(it)
	}
	for _, b := range w.batches {
		w.judgeCounts(b)
	}
}

// postings returns what a payment says that it has added to greenbank's accounts.
func (p *payment) postings() map[string]cents {
	sums := map[string]cents{}
	for _, l := range p.Legs {
		if l.State == done && l.Rail == "" && l.Tenant == green && !l.isInJournal() {
			sums[l.Account] += inDollars(map[string]cents{"credit": l.Amount, "debit": -l.Amount}[l.Side], currencyOf(l.Account))
		}
	}
	maps.DeleteFunc(sums, func(_ string, sum cents) bool { return sum == 0 })
	return sums
}

func (w *world) judgeLegs(p *payment) {
	if !p.final() || w.owners[p.ID] == nil {
		return
	}
	m, posted := w.owners[p.ID], w.postedBy(p)
	maps.DeleteFunc(posted, func(account string, _ cents) bool { return tenantOf(account) != green })
	if !maps.Equal(posted, p.postings()) || p.State == aborted && len(posted) > 0 {
		w.fail(views, "a payment's legs differ from the ledger", m, "%+v has posted %v", p, posted)
	}
}

// judgeOperations compares a payment's state with what its rail has done.
func (w *world) judgeOperations(p *payment) {
	m := w.owners[p.ID]
	if !p.final() || m == nil || p.onlyBlue {
		return
	}
	for _, o := range w.rail.operations {
		if w.transferOf(o) != p.transfer() || w.hasFailedOver(o) || (o.paid != nil) == (p.State == committed) {
			continue
		}
		isReversed := slices.ContainsFunc(p.Returns, func(r paymentReturn) bool { return r.State == "booked" })
		if o.isMute && o.paid == nil && isReversed { // Its money has gone back, and only an operator has ever said why.
			continue
		}
		if o.looksReturned && o.paid == nil && isReversed && w.left(p) == 0 { // The hub shows what the bank's books do.
			w.judgeFeeOfRejection(p)
			continue
		}
		isRenamed := w.rail.id != firstRail && slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Rail == firstRail })
		onlyRowShowsIt := o.paid != nil && (o.isMute || isRenamed)
		if onlyRowShowsIt && len(m.rowsWrittenOff) > 0 { // An approver has booked that row as something else.
			continue
		}
		// A collection whose money another payment has credited stays ABORTED, or it would show that money twice.
		if o.paid == nil || w.bookingOf(o.paid) == nil {
			w.failUnless(m.excuse, views, "a "+p.Kind+" is "+p.State+", and "+o.state+" at the rail", m)
		}
	}
}

// judgeFeeOfRejection requires that a rejected payout which reads as returned has left no fee with the tenant.
func (w *world) judgeFeeOfRejection(p *payment) {
	kept := p.postings()[feeAccount] + p.postings()[taxAccount]
	for _, later := range w.sequelsOf(p) {
		kept += later.postings()[feeAccount] + later.postings()[taxAccount]
	}
	if kept > 0 {
		w.fail(owed, "a payout that its bank has rejected costs a fee", w.owners[p.ID], "%s has cost %s", p.ID, kept)
	}
}

// judgeRail requires that a payout which two rails have paid, and one has returned, names the other.
func (w *world) judgeRail(p *payment) {
	paid := filter(w.rail.operations, func(o *operation) bool { return w.transferOf(o) == p.transfer() && o.paid != nil })
	kept := filter(paid, func(o *operation) bool { return w.rail.left(o.paid) > 0 })
	isBooked := func(r paymentReturn) bool { return r.State == "booked" }
	if len(paid) != 2 || len(kept) != 1 || p.State != committed || slices.ContainsFunc(p.Returns, isBooked) || w.owners[p.ID].isUnlinked() {
		return
	}
	if slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Rail == secondRail }) != (kept[0].rail == secondRail) {
		w.fail(views, "a payout names the rail that has returned it", w.owners[p.ID], "%+v", p)
	}
}

// judgeSequels checks that a payment shows the returns that have undone it.
func (w *world) judgeSequels(p *payment) {
	for _, later := range w.payments {
		if p.State != committed || later.State != committed || later.Links.Original != p.ID {
			continue
		}
		if later.Kind != "return" {
			continue
		}
		if p.Kind == "return" {
			w.judgeUnbooked(p)
			continue
		}
		isItsReturn := func(r paymentReturn) bool { // A return that was undone and booked again names only its last booking.
			rebooking := w.paymentNamed(r.Payment)
			isRebooked := rebooking != nil && isRebooking(rebooking)
			hasItsID := func(l leg) bool { return l.ProviderReference == r.ProviderReference }
			hasBookedIt := slices.ContainsFunc(later.Legs, hasItsID) || isRebooking(later) && later.Amount == r.Amount // That has no id.
			isOpenAgain := r.State == "open" && hasBookedIt
			return r.Payment == later.ID || (isRebooked || isOpenAgain) && w.isUnbooked(later)
		}
		if !slices.ContainsFunc(p.Returns, isItsReturn) {
			w.fail(views, "a payment hides its return", w.owners[p.ID], "%s lacks %s", p.ID, later.ID)
		}
	}
}

func isRebooking(booking *payment) bool {
	return booking.has("debit", rolePosition) || booking.has("credit", rolePosition)
}

// judgeTakenBack requires that a payout does not read as returned with money that has gone back to the rail's position.
func (w *world) judgeTakenBack(p *payment) {
	for _, r := range p.Returns {
		booking := w.paymentNamed(r.Payment)
		if r.State != "booked" || booking == nil || !booking.has("credit", "payee") || booking.Legs[1].Rail != "" {
			continue
		}
		var takenBack cents
		for _, later := range w.sequelsOf(booking) {
			if later.Kind == "correction" && later.has("credit", rolePosition) {
				takenBack += w.left(later)
			}
		}
		if r.Amount > booking.Amount-takenBack {
			w.fail(views, "a return that was taken back reads as booked", w.owners[p.ID], "%s has %v", p.ID, p.Returns)
		}
	}
}

// judgeItem checks that an accepted order is listed, and that /channel agrees.
func (w *world) judgeItem(it *item) {
	if it.order == nil || it.id == "" {
		return
	}
	p := w.paymentOf(it)
	if p.ID == "" {
		w.fail(views, "an accepted "+it.kind+" is not listed", it.money, "%s is %s", it.name, it.id)
		return
	}
	var shown struct{ TransferState string }
	got := w.hub.get(cmp.Or(map[string]string{blue: blue}[it.order.caller], green), "/channel/transfer/"+it.id)
	if got.into(&shown); p.final() && shown.TransferState != p.State {
		w.fail(views, "/channel differs from the payment", it.money, "%s is %s, and is shown as %s", it.name, p.State, got)
	}
}

func (w *world) judgeCounts(b *batch) {
	if b.era != w.era {
		return
	}
	var shown struct{ Counts map[string]int }
	w.hub.read(green, "/v1/batches/"+b.id, &shown)
	states, returned := map[string]int{}, 0
	w.readResult(b)
	for _, row := range b.rows {
		states[w.paymentOf(row).State]++
		isKept := func(o *operation) bool { // Two rails may have paid it.
			return w.transferOf(o) == w.paymentOf(row).transfer() && o.paid != nil && w.rail.left(o.paid) > 0
		}
		if w.movementOf(row) != nil && !slices.ContainsFunc(w.rail.operations, isKept) && !row.money.isUnlinked() {
			returned++
			if row.status == committed && row.reason != "RETURNED" {
				w.fail(views, "a result file hides a returned row", row.money, "%s has the reason %q", row.name, row.reason)
			}
		}
	}
	counts := shown.Counts
	if len(b.rows) == 0 && counts["committed"]+counts["aborted"] == 0 {
		return // a batch that has never started has no result file
	}
	notStarted := counts["skipped"] + counts["cancelled"]
	if counts["committed"] != states[committed] || counts["aborted"] != states[aborted] || notStarted != states[""] {
		w.fail(views, "a batch's counts differ from its payments", nil, "%s has %v, and its payments are %v", b.name, counts, states)
	}
	if counts["returned"] < returned {
		w.fail(views, "a batch's counts hide a returned row", nil, "%s has %v", b.name, counts)
	}
}

// judgeAudit compares the last event of each payment in the audit stream with /v1.
func (w *world) judgeAudit() {
	time.Sleep(2 * time.Second) // the exporter flushes
	w.hub.stop()
	type auditEvent struct {
		Time time.Time
		Data struct{ TransactionID, State string }
	}
	latest := map[string]auditEvent{}
	must(filepath.WalkDir(w.hub.path("audit"), func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.Contains(path, ".jsonl") {
			return err
		}
		for line := range bytes.Lines(readStream(path)) {
			var e auditEvent
			if json.Unmarshal(line, &e) == nil && !e.Time.Before(latest[e.Data.TransactionID].Time) {
				latest[e.Data.TransactionID] = e
			}
		}
		return nil
	}))
	for _, p := range w.payments {
		if state := latest[p.transfer()].Data.State; p.final() && len(p.Legs) > 0 && state != p.State {
			w.fail(views, "the audit stream differs from the payment", w.owners[p.ID], "the %s %s is %s, and is shown as %q",
				p.Kind, p.ID, p.State, state)
		}
	}
}

func readStream(path string) []byte {
	content, err := os.ReadFile(path)
	must(err)
	if !strings.HasSuffix(path, ".gz") {
		return content
	}
	reader, err := gzip.NewReader(bytes.NewReader(content))
	must(err)
	content, err = io.ReadAll(reader)
	must(err)
	return content
}
