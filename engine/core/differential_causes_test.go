package core_test

import (
	"regexp"
	"slices"
	"strings"
)

// causes are the known differences from Zeebe 8.8.
var causes = []cause{
	// payhub rejects an activation in a scope that is ambiguous, interrupted, starting or ending, or in an ad-hoc sub-process that does
	// not run. Rejects the termination of a called instance, or of an element that is terminating. Zeebe accepts it, fails with an
	// internal error, or gives another reason.
	{"stricter modification", func(d *difference) bool {
		return d.has(`^answers \+ modify .* -> INVALID_ARGUMENT .*(could be activated in any of|which an event has interrupted|still starting or already ending|`+
			`would terminate the instance|would have to activate the ad-hoc)`) ||
			d.anyMatch(`^answers \+ modify .*element instance that could not be found: '<(\S+)>'`, func(name string) bool {
				return d.state(name) == "terminating"
			})
	}},
	// payhub runs canceling listeners and applies runtime instructions. Zeebe skips both.
	{"termination by a modification", func(d *difference) bool {
		return matches(d.zeebe, `^ *modify .* terminate .* -> ok`) && (d.has(`^jobs \+ .* TASK_LISTENER CANCELING .*: created$`) ||
			d.zeebeStops() && d.anyMatch(`^elements \+ (\w+)#\d+ .*terminated$`, func(id string) bool { return d.earlier(`start .*until ` + id + ` .* -> ok`) }))
	}},
	// payhub keeps its scope active after a modification has activated another element there. Zeebe completes the scope.
	{"token at a join", func(d *difference) bool {
		return d.only(`^\w+ - `) && d.has(`^elements - \S+ \w*PROCESS .*: completing`) && d.earlier(`modify .* activate .* -> ok`) &&
			matches(d.before+d.zeebe, `PARALLEL_GATEWAY`)
	}},
	// payhub rejects a migration while an instance that an event started runs its start listeners. Zeebe accepts it.
	{"migration before the start event", func(d *difference) bool {
		return d.anyMatch(`^answers \+ migrate (\S+) .*a concurrent command`, func(name string) bool { return d.state(name) == "activating" })
	}},
	// payhub migrates the compensation, or rejects the migration. Zeebe deletes it.
	{"compensation in a migration", func(d *difference) bool {
		return matches(d.zeebe, `^ *migrate .* -> ok`) && matches(d.zeebe, `^ *compensation .*: deleted$`) &&
			(d.has(`^answers \+ .*can still be compensated`) || d.only(`^messages (- compensation .*: deleted|\+ compensation .*: migrated)$`))
	}},
	// payhub calls an ad-hoc modification or migration unsupported. Zeebe gives another reason.
	{"wording of a rejection", func(d *difference) bool {
		return d.only(`^answers (- modify .* -> PROCESSING_ERROR |\+ modify .* -> INVALID_ARGUMENT )`) ||
			d.only(`^answers . modify \S+ activate \S+#innerInstance .* -> INVALID_ARGUMENT `) ||
			d.only(`^answers (- migrate .*a concurrent command|\+ migrate .*has an unsupported type)`)
	}},
	// payhub runs all listeners again. The header changedAttributes includes earlier corrections. Zeebe skips some execution listeners,
	// and leaves the corrections out.
	{"listeners after an incident", func(d *difference) bool {
		return d.has(`^incidents - .*: created$`) && d.anyMatch(`^jobs \+ (\S+) .* EXECUTION_LISTENER .*: created$`, func(name string) bool {
			return d.earlier(`resolve ` + name + ` -> ok`)
		}) || matches(d.zeebe, `^ *resolve `) && d.only(`^jobs . .* TASK_LISTENER `) && d.same(changedAttributes)
	}},
	// payhub rejects the instruction. Zeebe ignores it.
	{"runtime instruction for an unknown element", func(d *difference) bool {
		return d.has(`^answers - start .* -> ok`) && d.has(`^answers \+ .*runtime instructions but no element found`)
	}},
	// payhub migrates its mapped boundary events. Zeebe rejects the mapping as detached.
	{"migration of a multi-instance activity", func(d *difference) bool {
		return d.anyMatch(`^answers - migrate .*active element with id '(\w+)'.*These mappings detach the catch event`, func(id string) bool {
			return d.earlier(id + `#\d+ MULTI_INSTANCE_BODY`)
		})
	}},
	// payhub does not offer a message again that the source process has had. Zeebe offers it again, and drops it at the instance.
	{"buffered message after a migration", func(d *difference) bool {
		return d.only(`^messages . subscription `) && d.has(`^messages - .*correlating, correlated, correlating`) && d.earlier(`subscription .*: .*migrated`)
	}},
	// payhub continues when the last token that could reach it goes elsewhere. Zeebe keeps waiting.
	{"inclusive join", func(d *difference) bool {
		return d.zeebeStops() && d.has(`^elements \+ \S+ INCLUSIVE_GATEWAY .*: activating`) && d.leads(`INCLUSIVE_GATEWAY`)
	}},
	// payhub completes an interrupted scope after its renamed event sub-process. Zeebe waits for ever.
	{"migrated event sub-process", func(d *difference) bool {
		return d.zeebeStops() && d.anyMatch(`^elements \+ (\S+) EVENT_SUB_PROCESS .*: completing`, func(name string) bool {
			return d.earlier(name + ` EVENT_SUB_PROCESS .*migrated`)
		})
	}},
	// payhub starts an interrupting event sub-process after it has terminated another one. Zeebe never starts it.
	{"lost event sub-process", func(d *difference) bool {
		return d.zeebeStops() && d.has(`^elements \+ \S+ EVENT_SUB_PROCESS .*: activating`) && d.leads(`EVENT_SUB_PROCESS`) &&
			matches(d.zeebe, `EVENT_SUB_PROCESS .*terminated`)
	}},
	// payhub sets the variables of an execution listener at a process, sub-process or parallel gateway. Zeebe can drop them.
	{"variables of a listener", func(d *difference) bool {
		return d.has(`^variables \+ `) && slices.ContainsFunc(submatches(d.payhub, `(\S+) type .* EXECUTION_LISTENER .*completed \{`), func(name string) bool {
			return d.earlier(name + ` (\w*PROCESS|PARALLEL_GATEWAY) `)
		})
	}},
	// payhub gives the variables to an event sub-process with a start listener. Zeebe drops them, or gives them to a later event.
	{"variables of an event", func(d *difference) bool {
		return d.only(`^variables `) && matches(d.zeebe, `EVENT_SUB_PROCESS .*:.* activated`) && d.earlier(`subp_\S+ type .* EXECUTION_LISTENER START`)
	}},
	// payhub lets the instances finish if the worker says so. Zeebe cancels them when the next one ends.
	{"remaining ad-hoc instances", func(d *difference) bool {
		return d.has(`^elements - \S+ AD_HOC_SUB_PROCESS_INNER_INSTANCE .*terminating`) &&
			d.earlier(`"isCompletionConditionFulfilled":true,"isCancelRemainingInstances":false`)
	}},
	// payhub accepts the variables while a canceling listener has an incident. Zeebe rejects them.
	{"variables at a terminating task", func(d *difference) bool {
		return d.has(`^answers - task set .* -> NOT_FOUND`) &&
			d.anyMatch(`^answers \+ task set (\S+) .* -> ok`, func(name string) bool { return d.state(name) == "terminating" })
	}},
	// payhub collects the output once the completion condition can be evaluated. Zeebe collects it before the incident.
	{"ad-hoc output before an incident", func(d *difference) bool {
		return d.only(`^variables - outputs of `) && matches(d.payhub, `Failed to evaluate completion condition.*: created$`)
	}},
	// payhub closes the subscriptions and incidents of what is terminated. Zeebe leaves some open.
	{"leftovers", func(d *difference) bool {
		return d.only(`^messages \+ compensation .*: deleted$|^incidents \+ \S+#innerInstance.*: resolved$`) ||
			d.only(`^messages (\+ .*creat.*deleted|- .*creat.*)$`) && d.zeebeStops()
	}},
	// payhub begins parallel iterations one after the other. An element that is terminated in the step in which it begins may get a step
	// further or less far.
	{"order of concurrent work", func(d *difference) bool {
		return d.same(instanceNumber) || d.transient() || d.only(`^messages . .*: creating, .*deleted$`) && d.same(regexp.MustCompile(`created, `)) ||
			d.reordered && d.only(`^jobs . .*: activated by "\w+" sees \S*$`)
	}},
	// payhub cancels a repetition that is due in the same clock move as an interrupting timer. Zeebe may trigger it first.
	{"timers that are due together", func(d *difference) bool {
		return matches(d.zeebe, `^ *advance `) && d.anyMatch(`^timers . (.*): .*canceled$`, func(timer string) bool {
			return d.has(`^timers . ` + timer + `: .*triggered$`)
		})
	}},
}

func matches(text, pattern string) bool {
	return regexp.MustCompile("(?m)" + pattern).MatchString(text)
}

// submatches returns the first group of each match, quoted for use in a pattern.
func submatches(text, pattern string) (found []string) {
	for _, m := range regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, regexp.QuoteMeta(m[1]))
	}
	return found
}

func (d *difference) has(pattern string) bool { return matches(strings.Join(d.lines, "\n"), pattern) }

func (d *difference) only(pattern string) bool {
	return !slices.ContainsFunc(d.lines, func(line string) bool { return !matches(line, pattern) })
}

func (d *difference) anyMatch(pattern string, holds func(group string) bool) bool {
	return slices.ContainsFunc(submatches(strings.Join(d.lines, "\n"), pattern), holds)
}

// earlier reports whether a step before this one has a line that matches.
func (d *difference) earlier(pattern string) bool { return matches(d.before, pattern) }

// state is the last state of an element instance before the step.
func (d *difference) state(name string) string {
	states := append([]string{""}, submatches(d.before, `^ *`+name+` [A-Z_]+ (?:in |v\d).*:.* (\w+)$`)...)
	return states[len(states)-1]
}

// zeebeStops reports whether payhub did all that Zeebe did.
func (d *difference) zeebeStops() bool {
	return !d.anyMatch(`^\w+ - (.*)$`, func(line string) bool { return !d.has(`^\w+ \+ ` + line) })
}

// leads reports whether the first element that only payhub activated has a type.
func (d *difference) leads(kind string) bool {
	kinds := submatches(strings.Join(d.lines, "\n"), `^elements \+ \S+ (\w+) .*: activating`)
	return len(kinds) > 0 && kinds[0] == kind
}

var (
	instanceNumber    = regexp.MustCompile(`#\d+`)
	changedAttributes = regexp.MustCompile(`"io.camunda.zeebe:changedAttributes":"[^]]*]",`)
)

// same reports whether the engines did the same, apart from what a pattern matches.
func (d *difference) same(apartFrom *regexp.Regexp) bool {
	side := func(sign string) []string {
		return slices.Sorted(slices.Values(submatches(apartFrom.ReplaceAllString(strings.Join(d.lines, "\n"), ""), `^\w+ `+sign+` (.*)$`)))
	}
	return slices.Equal(side("-"), side(`\+`))
}

// transient reports whether a termination overtook concurrent work at different points: all that differs began and ended in the step.
func (d *difference) transient() bool {
	names := submatches(strings.Join(d.lines, "\n"), `^elements . (\S+) .*: activating.* (?:completed|terminated)$`)
	if len(names) == 0 || !matches(d.zeebe, "terminated$") || !matches(d.payhub, "terminated$") {
		return false
	}
	name := `(` + strings.Join(names, "|") + `)`
	return d.only(`^flows |^(elements|jobs|incidents) . (user task of )?` + name + `[ :]|^(variables|messages|timers) . .* (of|at|for) ` + name + `[ :]`)
}
