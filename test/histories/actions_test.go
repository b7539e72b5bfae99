package histories

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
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

var actions = slices.Concat(callerActions, batchActions, operatorActions, railActions, machineActions, submissionActions, systemActions)

// railResponses decides how the rail responds to the operations that a step causes.
const railResponses = " rail=||pending|pending|silent|rejected"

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
	for _, it := range w.items {
		if it.name == s.subject || strings.HasPrefix(it.name, s.subject+".") {
			monies = append(monies, it.money)
		}
	}
	return monies
}

// play carries a step out, and reports whether it could happen.
func (w *world) play(s step) bool {
	i := slices.IndexFunc(actions, func(a action) bool { return a.verb == s.verb })
	if i < 0 {
		stop("there is no action %s", s.verb)
	}
	a := actions[i]
	if a.create == nil && !slices.Contains(a.subjects(w), s.subject) {
		return false
	}
	w.played = append(w.played, s)
	w.hub.trace("%s", s)
	w.rail.with(func() {
		w.rail.next = map[string]string{cmp.Or(s.options["only"], "wes"): s.options["rail"], cmp.Or(s.options["only"], "zoe"): s.options["rail"]}
	})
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
	w.observe()
	w.rail.with(func() { w.rail.next = nil })
	for _, m := range w.touches(s) {
		m.steps = append(m.steps, s)
	}
	return true
}

// dice returns a number below n.
type dice func(n int) int

func choose[T any](roll dice, from []T) T { return from[roll(len(from))] }

// draw returns a step that can happen now. It prefers the money that the last steps have touched.
func (w *world) draw(roll dice) step {
	var urn []action
	for _, a := range actions {
		weight := a.weight
		if a.create != nil && len(w.monies) < 3 {
			weight *= 4
		}
		if a.onWorld != nil && len(w.monies) == 0 {
			continue
		}
		if len(a.subjects(w)) > 0 {
			urn = append(urn, slices.Repeat([]action{a}, weight)...)
		}
	}
	a := choose(roll, urn)
	subjects := a.subjects(w)
	for _, earlier := range w.played[max(1, len(w.played)-3):] {
		for _, name := range a.subjects(w) {
			if earlier.subject != "" && name != "" && slices.Contains(w.touches(earlier), last(w.touches(step{subject: name}))) {
				subjects = append(subjects, name, name)
			}
		}
	}
	s := step{verb: a.verb, subject: choose(roll, subjects), options: map[string]string{}}
	for _, option := range strings.Fields(a.options) {
		name, values, _ := strings.Cut(option, "=")
		s.options[name] = choose(roll, strings.Split(values, "|"))
	}
	switch name := fmt.Sprint(a.names, len(w.played)); {
	case a.create != nil:
		s.subject = name
	case a.names != "":
		s.options["as"] = name
	}
	return s
}
