package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
)

// nulls are those that a case has met.
type nulls struct {
	causes    []nullCause
	evaluated []evaluatedNull // in the current batch
	isProbing atomic.Bool
}

// nullCause is why an expression of the author's has met a null.
type nullCause struct{ element, text string }

// inDecision stands for the element of an expression in a DMN file.
const inDecision = "decision"

// missingName finds the variable or field that a warning is about.
var missingName = regexp.MustCompile(`^No (?:variable|context entry) found with (?:name|key) '([^']+)'`)

// isExpected reports whether an expression tests for the absence that a warning reports, as "refundOf = null" does.
func isExpected(source string, cause feel.Warning) bool {
	match := missingName.FindStringSubmatch(cause.Message())
	mayTest := strings.Contains(source, "null") || strings.Contains(source, "is defined") || strings.Contains(source, "get or else")
	if match == nil || !mayTest {
		return false
	}
	path := `\b` + regexp.QuoteMeta(match[1]) + `\b[\w.]*\s*`
	return regexp.MustCompile(path + `!?=\s*null\b|(is defined|get or else)\(\s*[\w.]*` + path + `[,)]`).MatchString(source)
}

// noteNull keeps a cause, unless it is in a built-in flow.
func (r *run) noteNull(process, element, text string) {
	isOwn := process == "" || slices.Contains(r.suite.own, process)
	found := nullCause{element, text}
	r.mu.Lock()
	defer r.mu.Unlock()
	if isOwn && !slices.Contains(r.nulls.causes, found) {
		r.nulls.causes = append(r.nulls.causes, found)
	}
}

// evaluatedNull is a warning of the engine, which does not know the element.
type evaluatedNull struct{ source, text string }

func (r *run) observeWarning(source string, cause feel.Warning) {
	// The search for secrets evaluates parts of expressions, which have no source.
	if source != "" && !r.nulls.isProbing.Load() && !isExpected(source, cause) {
		r.nulls.evaluated = append(r.nulls.evaluated, evaluatedNull{source, cause.MessageWithValues()})
	}
}

// locateNulls finds the elements of the warnings of a batch, once their elements are known to have been visited.
func (r *run) locateNulls() {
	for _, n := range r.nulls.evaluated {
		for _, id := range sortedKeys(r.suite.formulas[n.source]) {
			for _, element := range r.suite.formulas[n.source][id] {
				if r.hasReached(r.suite.processes[id], element) {
					r.noteNull(id, element, n.text)
				}
			}
		}
		if r.suite.formulas[n.source] == nil {
			r.noteNull("", inDecision, strings.TrimSpace(n.source)+": "+n.text)
		}
	}
	r.nulls.evaluated = nil
}

// hasReached reports whether the case may have evaluated the expressions of an element or a sequence flow.
func (r *run) hasReached(p *bpmn.Process, id string) bool {
	if !r.visited[p.ID] {
		return false
	}
	if flow := p.Flow(id); flow != nil {
		return r.visited[flow.Source.ID]
	}
	e := p.Element(id)
	isArmed := e.Event != bpmn.EventNone && (e.AttachedTo != nil || len(e.Incoming) == 0 || len(e.Incoming[0].Source.EventTargets) > 0)
	return r.visited[id] || isArmed
}

// formulasOf returns the ids of the elements that have an expression, by its source and then by process.
func formulasOf(processes map[string]*bpmn.Process) map[string]map[string][]string {
	all := map[string]map[string][]string{}
	for id, p := range processes {
		for _, f := range p.Formulas() {
			if all[f.Expr.Source()] == nil {
				all[f.Expr.Source()] = map[string][]string{}
			}
			all[f.Expr.Source()][id] = append(all[f.Expr.Source()][id], f.Element)
		}
	}
	return all
}

// reportNulls returns the causes that the case allows, and those that fail it.
func (r *run) reportNulls() (allowed, problems []string) {
	for _, n := range r.nulls.causes {
		text := fmt.Sprintf("null at %s: %s", n.element, n.text)
		if r.Setup.AllowNulls == nil || slices.Contains(*r.Setup.AllowNulls, n.element) {
			allowed = append(allowed, text)
		} else {
			problems = append(problems, text)
		}
	}
	return allowed, problems
}
