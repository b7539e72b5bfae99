//go:build integration || slow

package histories

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// dice returns a number below n.
type dice func(n int) int

func choose[T any](roll dice, from []T) T { return from[roll(len(from))] }

// random plays the history of a seed. Each step is drawn from those that can happen after the earlier ones. With a goal, the history
// begins with the lead of that pair, and prefers the pairs that have not met.
func random(t *testing.T, seed int, pairs *coverage, goal *pair) result {
	g := newGenerator(rand.New(rand.NewPCG(uint64(seed), 0)).IntN, pairs, goal)
	start := history{g.settings()}
	maps.Copy(start[0].options, parseStep("hub "+*with).options)
	if goal != nil {
		start = pairs.leads[*goal].history()
	}
	if start[0].options["grants"] != "" {
		g.favourGrants(start[0])
	}
	if start[0].options["products"] != "" {
		g.favourProducts(start[0])
	}
	return run(t, start[0], nil, func(w *world) {
		for _, s := range start[1:] {
			w.play(s)
		}
		for range max(*length-len(start[1:]), 1) {
			w.play(g.draw(w))
			pairs.add(w)
		}
	})
}

// generator draws the steps of one history. Each history has its own weights, as in swarm testing, because most faults need several
// rare actions on one money, and one set of weights for all histories seldom brings those together.
type generator struct {
	roll    dice
	weights map[string]int // by verb
	// monies is the number from which new money is rare.
	monies int
	pairs  *coverage
	goal   *pair
}

func newGenerator(roll dice, pairs *coverage, goal *pair) *generator {
	g := &generator{roll: roll, weights: map[string]int{}, monies: choose(roll, []int{1, 2, 3}), pairs: pairs, goal: goal}
	g.weigh(actions[:len(actions)-len(grantActions)-len(productActions)-len(agreementActions)])
	return g
}

func (g *generator) weigh(some []action) {
	for _, a := range some {
		g.weights[a.verb] = a.weight * choose(g.roll, []int{1, 4, 4, 16})
	}
}

// favourGrants prepares a world with grants. No seed draws that option, and only such a world draws the weights of its actions, so the
// other worlds keep their draws. Its operator does not err, and it has no scheme, whose flows use no grant.
func (g *generator) favourGrants(settings step) {
	settings.options["operator"], settings.options["scheme"] = "", ""
	g.weigh(grantActions)
	for _, verb := range []string{"pay", "deposit", "refund", "rail-returns", "backup", "restore"} {
		g.weights[verb] *= 3
	}
}

// favourProducts does the same for a world with products. It leaves out the options that cost the most time, and a short history
// often has a restore.
func (g *generator) favourProducts(settings step) {
	g.favourGrants(settings)
	settings.options["systems"], settings.options["lender"], settings.options["waits"] = "", "", ""
	g.weigh(slices.Concat(productActions, agreementActions))
	for verb, weight := range map[string]int{"agree": 24, "borrow": 16, "fall-due": 64, "refund": 96, "backup": 96, "restore": 64} {
		g.weights[verb] += weight
	}
}

func (g *generator) settings() step {
	return step{
		verb: "hub", subject: choose(g.roll, []string{"defaults", "init"}),
		options: withScheme(g.options("rows=|opaque reports=||undated payouts=||submitted systems=||several " +
			"charges=|||fee|split|fee,split exchange=|||euros rails=|||two partitions=|||||||added " +
			"scheme=|||||mojaloop starts=||on lender=|||fineract operator=||errs books=|||differ waits=||||||after|before" + bankOption)),
	}
}

func (g *generator) options(choices string) map[string]string {
	options := map[string]string{}
	for option := range strings.FieldsSeq(choices) {
		name, values, _ := strings.Cut(option, "=")
		options[name] = choose(g.roll, strings.Split(values, "|"))
	}
	return options
}

// candidate is a step that can happen now.
type candidate struct {
	step
	weight int
}

// draw returns a step that can happen now.
func (g *generator) draw(w *world) step {
	var all, toGoal, toOthers []candidate
	for _, a := range actions {
		if a.onWorld != nil && len(w.monies) == 0 {
			continue
		}
		subjects := a.subjects(w)
		if len(subjects) == 0 {
			continue
		}
		all = append(all, g.candidate(w, a, g.subject(w, subjects)))
		for _, subject := range subjects {
			c := g.candidate(w, a, subject)
			switch gain := g.pairs.offer(w, c.step); {
			case g.goal == nil:
			case slices.Contains(gain, *g.goal):
				toGoal = append(toGoal, c)
			case len(gain) > 0:
				toOthers = append(toOthers, c)
			}
		}
	}
	switch {
	case len(toGoal) > 0:
		return g.pick(toGoal)
	case len(toOthers) > 0:
		return g.pick(toOthers)
	}
	return g.pick(all)
}

func (g *generator) pick(candidates []candidate) step {
	var urn []int
	for i, c := range candidates {
		urn = append(urn, slices.Repeat([]int{i}, c.weight)...)
	}
	return candidates[choose(g.roll, urn)].step
}

func (g *generator) candidate(w *world, a action, subject string) candidate {
	s := step{verb: a.verb, subject: subject, options: g.options(a.options)}
	if a.onItem != nil {
		maps.Copy(s.options, g.options(hurry))
	}
	return candidate{a.named(s, w.played), g.weight(w, a)}
}

// named gives what a step makes a name that a history lacks.
func (a action) named(s step, h history) step {
	if a.names == "" {
		return s
	}
	for number := len(h); ; number++ {
		name := fmt.Sprint(a.names, number)
		if slices.ContainsFunc(h, func(other step) bool { return other.subject == name || other.options["as"] == name }) {
			continue
		}
		if a.create != nil {
			s.subject = name
			return s
		}
		s.options = maps.Clone(s.options)
		s.options["as"] = name
		return s
	}
}

func (g *generator) weight(w *world, a action) int {
	weight := g.weights[a.verb]
	switch {
	case a.create == nil:
		return weight
	case len(w.monies) < g.monies:
		return 4 * weight
	}
	return (weight + 3) / 4
}

// subject prefers the money that the last steps have touched.
func (g *generator) subject(w *world, among []string) string {
	urn := slices.Clone(among)
	for _, earlier := range w.played[max(1, len(w.played)-3):] {
		for _, name := range among {
			if earlier.subject == "" || name == "" {
				continue
			}
			if slices.Contains(w.touches(earlier), last(w.touches(step{subject: name}))) {
				urn = append(urn, name, name)
			}
		}
	}
	return choose(g.roll, urn)
}
