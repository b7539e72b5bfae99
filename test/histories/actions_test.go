//go:build integration || slow

package histories

import (
	"cmp"
	"slices"
	"strings"
	"testing/synctest"
)

// action is a kind of step. Exactly one of create, onItem, onBatch and onWorld is set.
type action struct {
	verb string
	// weight is how often it is drawn, compared with the other actions that can happen.
	weight int
	// options lists the values that are drawn, as in "by=push|callback". An empty value leaves the option out.
	options string
	// names is the first letter of the name that the step gives to what it makes.
	names string

	create  func(w *world, s step)
	onItem  func(w *world, it *item, s step)
	onBatch func(w *world, b *batch, s step)
	onWorld func(w *world, s step)

	// These report whether the step can happen now. A script's step that cannot is skipped, so any line can be deleted.
	fitsItem  func(w *world, it *item) bool
	fitsBatch func(w *world, b *batch) bool
	fitsWorld func(w *world) bool
}

var actions = slices.Concat(
	callerActions, batchActions, operatorActions, railActions, machineActions, submissionActions, systemActions, correctionActions,
	bankActions,
	schemeActions,
	startActions,
	lenderActions,
	relinkActions,
	mistakeActions,
	differenceActions,
	debtorActions,
	waitActions,
	grantActions, // These come last: see favourGrants.
	productActions,
	agreementActions,
)

// railResponses decides how the rail responds to the operations that a step causes.
const railResponses = " rail=||pending|pending|silent|rejected"

// hurry lets the next step follow at once, while the hub still works on this one and its lists are behind.
const hurry = " next=|||at-once"

func (s step) isHurried() bool { return s.options["next"] != "" }

// subjects returns the names of what an action can act on now.
func (a action) subjects(w *world) (names []string) {
	switch {
	case a.onItem != nil:
		for _, it := range filter(w.items, func(it *item) bool { return a.fitsItem(w, it) }) {
			names = append(names, it.name)
		}
	case a.onBatch != nil:
		for _, b := range filter(w.batches, func(b *batch) bool { return b.era == w.era && a.fitsBatch(w, b) }) {
			names = append(names, b.name)
		}
	case a.fitsWorld == nil || a.fitsWorld(w):
		names = []string{""}
	}
	return names
}

// touches returns the money that a step acts on. A step without a subject acts on all of it.
func (w *world) touches(s step) (monies []*money) {
	if s.subject == "" {
		return w.monies
	}
	if s.verb == "batch" && w.batch(s.subject) == nil {
		wages := strings.Split(s.options["rows"], ",")
		return filter(w.monies, func(m *money) bool {
			return slices.ContainsFunc(wages, func(wage string) bool { return m.name == debtName(parseWage(wage)) })
		})
	}
	for _, it := range w.items {
		if it.name == s.subject || strings.HasPrefix(it.name, s.subject+".") {
			monies = append(monies, it.money)
		}
	}
	return monies
}

func actionOf(verb string) action {
	all := slices.Concat(actions, expectations)
	i := slices.IndexFunc(all, func(a action) bool { return a.verb == verb })
	if i < 0 {
		stop("there is no action %s", verb)
	}
	return all[i]
}

// play carries a step out, and reports whether it could happen.
func (w *world) play(s step) bool {
	a := actionOf(s.verb)
	if a.create == nil && !slices.Contains(a.subjects(w), s.subject) {
		return false
	}
	w.played = append(w.played, s)
	w.hub.trace("%s", s)
	w.rail.with(func() {
		w.rail.next = map[string]string{cmp.Or(s.options["only"], "wes"): s.options["rail"], cmp.Or(s.options["only"], "zoe"): s.options["rail"]}
	})
	w.hasRival = s.options["operators"] == "two"
	if s.isHurried() {
		w.hub.isHurried.Store(true)
	}
	switch {
	case a.create != nil:
		a.create(w, s)
	case a.onItem != nil:
		a.onItem(w, w.item(s.subject), s)
	case a.onBatch != nil:
		a.onBatch(w, w.batch(s.subject), s)
	default:
		a.onWorld(w, s)
	}
	w.hasRival = false
	synctest.Wait() // What follows must not depend on how far the hub's goroutines have come.
	if !s.isHurried() {
		w.observe()
		w.rail.with(func() { w.rail.next = nil })
	}
	for _, m := range w.touches(s) {
		m.steps = append(m.steps, s)
	}
	return true
}
