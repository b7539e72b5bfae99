//go:build integration || slow

package histories

import (
	"slices"
	"strings"
)

// routine has the verbs that leave an operator no work, unless one of mishapOptions is set.
var routine = strings.Fields(`pay pay-limited schedule collect request confirm refund repeat reuse-key batch pay-others repeat-batch retry
	deposit sweep seal statement assign earn reopen resume-rail change-fee minute-passes restart add-partition backup revoke-key
	expect compare-views`)

var mishapOptions = strings.Fields("rail typed row notified file")

func (s step) isMishap() bool {
	return !slices.Contains(routine, s.verb) || slices.ContainsFunc(mishapOptions, func(name string) bool { return s.options[name] != "" })
}

// judgeEffort allows three actions for each mishap or mistake of a money, however many items the hub makes of it. A step without a
// subject, such as closing an account, also affects later money. A money without a mishap may resemble one that has had one.
func (w *world) judgeEffort(m *money) {
	all := filter(w.played[1:], step.isMishap)
	own := filter(all, func(s step) bool { return slices.Contains(w.touches(s), m) })
	if mishaps := max(len(own), min(len(all), 1)); len(m.repairs) > maxActions*mishaps {
		w.fail(ending, "a mishap needs more than three actions", m, "%d have needed %q", mishaps, m.repairs)
	}
}
