//go:build integration || slow

package histories

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// result is what a history came to.
type result struct {
	played   history
	findings []finding
	// granted counts the COMMITTED payments under named grants, and takenBack their take-backs.
	granted, takenBack int
	// instalments counts the COMMITTED starts of agreements.
	instalments int
}

func (r result) has(kind string) bool {
	return slices.ContainsFunc(r.findings, func(f finding) bool { return f.kind == kind })
}

func (r result) String() string {
	var text strings.Builder
	for _, f := range r.findings {
		text.WriteString("# " + strings.ReplaceAll(f.String(), "\n", " ") + "\n")
	}
	return text.String() + r.played.String()
}

// run starts a world, plays steps in it, lets it settle and judges it.
func run(t *testing.T, settings step, prepare, steps func(w *world)) (r result) {
	hubtest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings)
		defer func() {
			switch p := recover().(type) {
			case nil:
			case stopped:
				summary, _, _ := strings.Cut(uuidPattern.ReplaceAllString(p.why, "ID"), ":")
				w.fail(running, summary, nil, "%s", p.why)
			default:
				panic(p)
			}
			r = result{played: w.played, findings: w.findings}
			r.granted, r.takenBack = w.countGranted()
			r.instalments = len(filter(w.payments, func(p *payment) bool { return p.State == committed && w.instalmentOf(p) != nil }))
		}()
		if *trace {
			w.hub.trace = t.Logf
		}
		if prepare != nil {
			prepare(w)
		}
		w.open()
		steps(w)
		w.awaitScheme()
		w.settle()
		w.traceJournals()
		w.judge()
		for _, p := range w.payments {
			w.hub.trace("%+v", *p)
		}
	})
	return r
}

// replay plays a script. prepare may plant a bug.
func replay(t *testing.T, h history, prepare func(w *world)) result {
	return run(t, h[0], prepare, func(w *world) {
		for _, s := range h[1:] {
			w.play(s)
		}
	})
}

// optionalOptions are those without which a step is simpler.
var optionalOptions = strings.Fields(
	"systems reports payouts charges exchange rails partitions credits bank scheme starts lender operator books waits grants products " +
		"operators via wait only start rail row fees next meanwhile lose approval for",
)

// shrink deletes steps and then options for as long as a kind of finding stays. It works on the script, because rapid would need
// hundreds of runs to shrink its draws.
func shrink(t *testing.T, failed result, kind string, budget time.Duration) result {
	end := time.Now().Add(budget)
	keeps := func(h history) bool {
		if time.Now().After(end) {
			return false
		}
		r := replay(t, h, nil)
		if r.has(kind) {
			failed = r
		}
		return r.has(kind)
	}
	for _, f := range failed.findings {
		if f.kind == kind && f.about != nil && keeps(f.about) {
			break
		}
	}
	for size := (len(failed.played) + 2) / 4; size > 0; size /= 2 {
		for to := len(failed.played); to > 1; to -= size {
			to = min(to, len(failed.played))
			keeps(slices.Delete(slices.Clone(failed.played), max(1, to-size), to))
		}
	}
	for i := 0; i < len(failed.played); i++ {
		for _, name := range optionalOptions {
			if i < len(failed.played) && failed.played[i].options[name] != "" {
				simpler := slices.Clone(failed.played)
				simpler[i].options = maps.Clone(simpler[i].options)
				delete(simpler[i].options, name)
				keeps(simpler)
			}
		}
	}
	return failed
}

func (w *world) traceJournals() {
	if !*trace {
		return
	}
	w.hub.trace("the breaks: %s", w.hub.get(operator, "/api/v1/breaks").body)
	w.hub.trace("the open jobs: %s", w.hub.get(operator, "/api/v1/jobs").body)
	for _, p := range w.payments {
		w.hub.trace("the record of %s: %s", p.ID, w.hub.get(operator, "/api/v1/transfers/"+p.transfer()+"/record").body)
	}
}
