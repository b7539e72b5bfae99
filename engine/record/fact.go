package record

import (
	"slices"
	"strings"
)

// Fact returns an entry of [JournalRules.Protected] for a variable that only the model, and the workers of steps and of the facts' sources,
// may set. A source is a task whose job type starts with jobType. The entry applies in a process that has one, and in the processes that
// inherit the variable from there. It is no variable's name, so a release without facts ignores it.
func Fact(variable, jobType string) string { return variable + factSeparator + jobType }

const factSeparator = " <- "

// FactSources returns the prefixes of the job types that make a variable a [Fact].
func (r *JournalRules) FactSources(variable string) (jobTypes []string) {
	for _, entry := range r.Protected {
		rest, hasName := strings.CutPrefix(entry, variable)
		if jobType, isFact := strings.CutPrefix(rest, factSeparator); hasName && isFact {
			jobTypes = append(jobTypes, jobType)
		}
	}
	return jobTypes
}

// IsFactSource reports whether jobs of a type are the source of any [Fact].
func (r *JournalRules) IsFactSource(jobType string) bool {
	return slices.ContainsFunc(r.Protected, func(entry string) bool {
		_, prefix, isFact := strings.Cut(entry, factSeparator)
		return isFact && strings.HasPrefix(jobType, prefix)
	})
}
