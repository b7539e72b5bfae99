//go:build integration || slow

package histories

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// maxActions is how many actions an item may need.
const maxActions = 3

// maxItems ends a history whose actions keep opening new items.
const maxItems = 100

// workItem is an entry of the list of work.
type workItem struct {
	ID, Kind, Cause string
	About           struct{ TransactionID, BreakID, InboxKey, SubmissionID, ProcessInstanceKey, IncidentKey string }
	Offers          []*workOffer
	// difference is set for a break.
	difference *difference
}

type workOffer struct {
	ID, Path string
	Body     object
	Inputs   []string
}

func (it *workItem) offer(id string) *workOffer {
	return first(it.Offers, func(o *workOffer) bool { return o.ID == id })
}

// urgency says when the operator resorts to a choice.
type urgency int

const (
	atOnce      urgency = iota
	afterRows           // once every row that can be booked is
	afterAWhile         // once waiting has not helped
)

// choice is an offer that would agree with what has happened. The item may not have that offer.
type choice struct {
	offer  string
	inputs object
	when   urgency
	// about tells two equal requests apart.
	about string
	// prepare is what the operator does outside the hub first. record notes an action that is done. Both are optional.
	prepare, record func()
}

// working is what the operator remembers.
type working struct {
	// taken has the requests that the hub has accepted, by item. refusals has the last one that it has not.
	taken    map[string][]string
	refusals map[string]string
	// read has the text of each exception and doubt, by item.
	read map[string]string
	// uncollected has the payments whose receivables the hub has failed to collect.
	uncollected map[string]bool
	// takesShare has the corrections of a fee or a split. The legs of one that is owed do not show that.
	takesShare map[string]bool
	// fromHolder has the refunds that have drawn on another payment than their original.
	fromHolder map[string]bool
	// approved has what approvers were shown, by the payment that the action has made.
	approved map[string]effect
	// wrongBookings and dismissed are the breaks and items that were closed without a look at the books.
	wrongBookings []string
	dismissed     []*workItem
	// matches has the recorded return to which a row was matched, by its break.
	matches map[string]string
	// unpaired has the payouts whose recall has had a break of its own.
	unpaired map[*operation]bool
	// missingPostings are the breaks that have shown a posting which an account system lacks.
	missingPostings []*workItem
	// vouchedFor has the operations that an approver has called done, after a warning that their place has no trace of them.
	vouchedFor []string
	// hasRival is true while a second operator sends the same requests.
	hasRival bool
	// postponed has the second halves of steps that the hub was not ready for.
	postponed []func() string
	unmoved   []unmovedReturn
	// isSettling is true after the last step.
	isSettling bool
	// isReconciled is false once money may have moved since the last reconciliation.
	isReconciled bool
	// owedAtReconciliation is true if that one began with an open receivable.
	owedAtReconciliation bool
	// unmatchedAt is when the hub last got a report that it may have no payment for.
	unmatchedAt time.Time
}

func newWorking() working {
	return working{
		taken: map[string][]string{}, refusals: map[string]string{}, read: map[string]string{}, uncollected: map[string]bool{},
		takesShare: map[string]bool{}, fromHolder: map[string]bool{}, approved: map[string]effect{}, matches: map[string]string{},
		unpaired: map[*operation]bool{},
	}
}

// unmatchedTime is how long the hub keeps such a report from the list.
const unmatchedTime = 32 * time.Second

// workItems returns the list in the order in which the operator works on it.
func (w *world) workItems() []*workItem {
	items := list[*workItem](w.hub, operator, "/api/v1/work/items?")
	items = filter(items, func(it *workItem) bool { return it.Kind != "failedRows" }) // The employer decides whether to retry those.
	var breaks []*difference
	for _, it := range items {
		if it.Kind == "breaks" && breaks == nil {
			breaks = w.openBreaks()
		}
		if it.Kind == "incidents" { // A retry that fails raises a new incident, which is the same work.
			it.ID = cmp.Or(it.About.ProcessInstanceKey, it.ID)
		}
		it.difference = first(breaks, func(d *difference) bool { return d.ID == it.About.BreakID })
		w.readItem(it)
	}
	slices.SortStableFunc(items, func(a, b *workItem) int { return slices.Compare(w.rankOf(a), w.rankOf(b)) })
	return items
}

// readItem keeps what an item has told the operator, for the judge's excuses.
func (w *world) readItem(it *workItem) {
	if recall := w.copyAt(it); recall != nil && recall.amount > 0 {
		w.unpaired[recall.operation] = true
	}
	switch p := w.paymentNamed(it.About.TransactionID); {
	case it.Kind == "doubts" && p != nil:
		if text := fmt.Sprintln(p.ID, p.Failure.Message); !strings.Contains(w.read[it.ID], text) { // Its cause may change.
			w.read[it.ID] += text
		}
	case it.Cause == "missing-in-books":
		w.missingPostings = append(w.missingPostings, it)
	case it.Kind == "breaks" && p != nil && p.State == aborted:
		w.read[it.ID] = p.ID
	case it.Kind == "incidents":
		w.read[it.ID] = w.hub.get(operator, "/api/v1/incidents?processInstanceKey="+it.About.ProcessInstanceKey).body
	case it.Kind == "exceptions" && w.read[it.ID] == "":
		var whole map[string]json.RawMessage
		w.hub.get(operator, "/api/v1/inbox/"+it.About.InboxKey).into(&whole)
		w.read[it.ID] = fmt.Sprintf("%s %s", whole["message"], whole["status"]) // not the payments that only resemble it
	}
}

// rankOf puts the rows that a payment has booked first, and the others in the order in which their money has moved.
func (w *world) rankOf(it *workItem) []int {
	rank := []int{slices.IndexFunc(kindsOfWork, func(k kindOfWork) bool { return k.name == it.Kind })}
	if row := w.rowAt(it); row != nil && w.bookingOf(row) == nil {
		rank = append(rank, slices.Index(w.rail.movements, row))
	}
	return rank
}

// rowAt returns the movement that a break is about, or nil.
func (w *world) rowAt(it *workItem) *movement {
	if it.difference == nil || it.difference.Break.Item.Row == "" {
		return nil
	}
	return cmp.Or(w.rail.byReceipt(it.difference.Break.Item.Reference), w.shareAt(it), w.twinAt(it))
}

// moneyAt returns the money that an item is about, or nil.
func (w *world) moneyAt(it *workItem) *money {
	if row := w.rowAt(it); row != nil {
		return w.moneyOf(row)
	}
	if it.difference == nil || it.About.TransactionID != "" {
		return w.owners[it.About.TransactionID]
	}
	key := it.difference.Break.Item.Key // It is that of a booked row which no statement has any more.
	if withdrawn := w.rail.byReceipt(key); withdrawn != nil {
		return w.moneyOf(withdrawn)
	}
	return w.owners[key]
}

// emptyList works until the list is empty, or until neither an offer nor waiting helps.
func (w *world) emptyList() {
	w.isReconciled = false
	if w.hasOpaqueRows() && slices.ContainsFunc(w.monies, (*money).isUnlinked) {
		clear(w.uploaded) // Only a statement that is newer than a notification shows that its row is missing.
	}
	if slices.ContainsFunc(w.rail.operations, func(o *operation) bool { return o.isMute && o.paid == nil }) {
		clear(w.uploaded) // The same holds for a payout that only an operator calls paid.
	}
	if slices.ContainsFunc(w.payments, w.isInvented) {
		clear(w.uploaded) // It also holds for a return that only an operator has reported.
	}
	for w.takeTurn(atOnce, "doubts") { // A row whose payment is in doubt cannot be booked.
		w.finishPayments()
	}
	w.judgeSuspense()
	pauses := []time.Duration{30 * time.Second, 30 * time.Second, 2 * time.Minute} // The last one outlasts the audit after a restore.
	for waited, mayPassDays, mayAwaitPlaces, mayAskAgain := 0, true, true, true; ; {
		w.reverseStaleMatches()
		if !w.isReconciled && waited == 0 {
			w.reconcile()
		}
		w.judgeCollections()
		items := w.workItems()
		if len(items) == 0 && w.owedAtReconciliation { // The hub may have collected that since.
			w.isReconciled = false
		}
		switch {
		case w.workOn(items, atOnce), w.workOn(items, afterRows), w.reconsider(afterRows):
			waited = 0
		case time.Since(w.unmatchedAt) < unmatchedTime:
			time.Sleep(time.Until(w.unmatchedAt.Add(unmatchedTime)))
		case mayAskAgain && w.isReconciled && w.needsStatements():
			w.awaitNewStatements()
			waited, mayAskAgain, w.isReconciled = 0, false, false
		case len(items) == 0 && w.isReconciled && w.reconsider(afterAWhile):
			waited = 0
		case len(items) == 0 && w.isReconciled && (waited > 0 || w.inSuspense() == 0):
			return
		case len(items) == 0 && w.isReconciled:
			time.Sleep(time.Minute) // Money that comes back to an old suspense item takes that long to be listed.
			waited++
		case len(items) == 0:
			waited = 0
			continue
		case waited < len(pauses):
			time.Sleep(pauses[waited])
			waited, w.isReconciled = waited+1, false
		case !w.isReconciled:
			w.reconcile()
			continue
		case mayPassDays && slices.ContainsFunc(items, func(it *workItem) bool { return it.Cause == "POSTING_REJECTED" }):
			w.passDays(2) // A rejected debit becomes a receivable after a day.
			mayPassDays, w.isReconciled = false, false
		case mayAwaitPlaces && slices.ContainsFunc(items, func(it *workItem) bool { return it.Kind == "placesDown" }):
			time.Sleep(5 * time.Minute) // An operation that has failed at a rail, and is not tried again, looks down for that long.
			mayAwaitPlaces = false
		case w.workOn(items, afterAWhile):
		case w.workAtFormerRail(), slices.ContainsFunc(items, w.moveReturnToTwin):
			waited, w.isReconciled = 0, false
		default:
			return
		}
		w.finishPayments()
	}
}

// workAtFormerRail adds a renamed rail again for a while, because no correction reaches the position of one that is not configured.
func (w *world) workAtFormerRail() (acted bool) {
	present := w.rail.id
	if present == firstRail || w.isTrue(nil) {
		return false
	}
	w.restart(func() { w.rail.id = firstRail })
	acted = w.takeTurn(atOnce, "breaks") || w.takeTurn(afterRows, "breaks")
	w.finishPayments()
	w.restart(func() { w.rail.id = present })
	return acted
}

// needsStatements reports whether the books have a mistake that a statement can show. Two invented returns may cancel in the accounts.
func (w *world) needsStatements() bool {
	return !w.isTrue(nil) || slices.ContainsFunc(w.payments, w.isInvented)
}

// awaitNewStatements makes the next reconciliation replace them. Only one that is newer than a payment shows that its row is missing.
func (w *world) awaitNewStatements() {
	time.Sleep(2 * time.Minute)
	clear(w.uploaded)
}

// reconcile compares every day with its statement.
func (w *world) reconcile() {
	w.owedAtReconciliation = len(w.listReceivables()) > 0
	for _, day := range w.days {
		w.upload(day, ifChanged)
	}
	w.isReconciled = true
	w.forgetReversedWriteOffs()
}

// takeTurn works on the items of some kinds, and reports whether it has done anything.
func (w *world) takeTurn(when urgency, kinds ...string) bool {
	return w.workOn(filter(w.workItems(), func(it *workItem) bool { return slices.Contains(kinds, it.Kind) }), when)
}

// workOn takes at most one offer for each money, because that may close its other items.
func (w *world) workOn(items []*workItem, when urgency) (acted bool) {
	touched := map[*money]bool{}
	for _, it := range items {
		m := w.moneyAt(it)
		if m != nil && touched[m] {
			continue
		}
		if slices.ContainsFunc(w.choicesFor(it, m), func(c choice) bool { return c.when == when && w.take(it, c) }) {
			acted, touched[m] = true, true
		}
	}
	return acted
}

// take requests an offer, unless the item lacks it or has had it. It reports whether the hub has accepted the request.
func (w *world) take(it *workItem, c choice) bool {
	o := it.offer(c.offer)
	if o == nil {
		return false
	}
	body := maps.Clone(o.Body)
	maps.Copy(body, c.inputs)
	request := fmt.Sprint(c.offer, body, c.about)
	if slices.Contains(w.taken[it.ID], request) || len(w.taken[it.ID]) > maxActions {
		return false
	}
	if len(w.taken[it.ID]) == maxActions && slices.Contains(w.dismissed, it) { // The list of work must offer the rest.
		return false
	}
	if len(w.taken) > maxItems {
		stop("the list of work never ends: %s of %s", c.offer, it.Cause)
	}
	if c.prepare != nil {
		c.prepare()
	}
	w.hub.trace("  the operator takes %s of %s (%s)", c.offer, it.ID, it.Cause)
	action, refusal := w.requestOffer(it, o, body)
	if w.refusals[it.ID] = refusal + action.problem(); refusal != "" {
		if !w.undoObstacle(it, o, refusal) {
			return w.nameHolder(it, c, refusal)
		}
		w.take(it, c)
		return true
	}
	if c.record != nil && action.problem() == "" {
		c.record()
	}
	if m := w.moneyAt(it); m != nil && w.isSettling {
		m.repairs = append(m.repairs, c.offer)
	}
	w.isReconciled = w.isReconciled && c.offer == dismiss
	if w.taken[it.ID] = append(w.taken[it.ID], request); len(w.taken[it.ID]) > maxActions {
		w.fail(ending, "an item of "+it.Kind+" needs more than three actions", w.moneyAt(it), "%q", w.taken[it.ID])
	}
	return true
}

// requestOffer requires the hub to accept an offer that is taken unchanged, unless it has withdrawn that meanwhile.
func (w *world) requestOffer(it *workItem, o *workOffer, body object) (action operatorAction, refusal string) {
	action, refusal = w.hub.request(strings.TrimPrefix(o.Path, "/api/v1"), body)
	isUnchanged := len(o.Inputs) == 0 && len(body) == len(o.Body)+1 // It has a reason.
	isStillOffered := func(now *workItem) bool { return now.ID == it.ID && now.offer(o.ID) != nil }
	if refusal != "" && isUnchanged && slices.ContainsFunc(w.workItems(), isStillOffered) {
		w.fail(views, "an offer of "+it.Kind+" is rejected", w.moneyAt(it), "%s: %s", o.ID, refusal)
	}
	return action, refusal
}

// judgeEnding requires that nothing waits for a person any longer.
func (w *world) judgeEnding() {
	for _, a := range list[operatorAction](w.hub, operator, "/api/v1/actions?") {
		if a.State == "RUNNING" {
			w.fail(ending, "an approved action never ends", nil, "%s: %s", a.Action.ID, a.Action.Effect)
		}
	}
	for _, it := range w.workItems() {
		var offers []string
		for _, o := range it.Offers {
			offers = append(offers, o.ID)
		}
		text := w.read[it.ID]
		if it.difference != nil {
			text = it.difference.Break.Detail
		}
		w.fail(ending, strings.TrimSpace("an item stays open: "+it.Kind+" "+it.Cause), w.moneyAt(it),
			"%.600s. It offers %v, and has had %q. %s", text, offers, w.taken[it.ID], w.refusals[it.ID])
	}
}
