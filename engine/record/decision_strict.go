package record

import (
	"slices"
	"strings"
)

// A strict evaluation of a decision fails at an unknown name or a type error. It needs no change to Zeebe's protocol.
const (
	// StrictVariable is the variable that makes an evaluation strict if it is true, or an object with the options below.
	StrictVariable = "payhubStrict"
	// StrictAmount is the option with a string of the input that must not be ordered alphabetically.
	StrictAmount = "amount"
	// StrictNames is the option that makes a table with one output return it under its name.
	StrictNames = "names"
	// StrictProcess is the option that makes every expression of a process instance strict, if that instance has the variable itself.
	// Its value names the only variable whose fields may be null.
	// Its jobs then get the header [StrictVariable], so that a connector evaluates their headers strictly too.
	StrictProcess = "process"
	// StrictRole is the second input of such an instance. Only its model may change that, the variable that [StrictProcess] names, and
	// [StrictVariable].
	StrictRole = "role"
	// StrictFailure precedes the cause in the failure message of such an evaluation. That cause quotes no values.
	StrictFailure = "the expression is not valid for its input: "
)

// StrictJournal is an entry of [JournalRules.Protected] that makes the journal's processes strict, in the versions that
// [Process.MayBeStrict]. Like those of [Optional] and [Lenient], it is no variable's name, so an earlier release ignores it.
const StrictJournal = "? strict"

const optionalPrefix, lenientPrefix = "? optional ", "? lenient "

// Optional returns the entry for the variables that a strict process may read although they, or their fields, are missing.
func Optional(variables ...string) string { return optionalPrefix + strings.Join(variables, " ") }

// Lenient returns the entry for a process that is never strict by its journal.
func Lenient(processID string) string { return lenientPrefix + processID }

// IsStrict reports whether the rules make a process strict.
func (r *JournalRules) IsStrict(p *Process) bool {
	return p.MayBeStrict && slices.Contains(r.Protected, StrictJournal) && !r.lists(lenientPrefix, p.BpmnProcessID)
}

// IsOptional reports whether a variable is [Optional].
func (r *JournalRules) IsOptional(variable string) bool { return r.lists(optionalPrefix, variable) }

func (r *JournalRules) lists(prefix, name string) bool {
	for _, entry := range r.Protected {
		if names, hasPrefix := strings.CutPrefix(entry, prefix); hasPrefix {
			for listed := range strings.SplitSeq(names, " ") {
				if listed == name {
					return true
				}
			}
		}
	}
	return false
}
