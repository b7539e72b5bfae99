package record

import "strings"

// Fact returns an entry of [JournalRules.Protected] for a variable that only the model and the workers of steps may set. It applies in a
// process that has a task whose job type starts with jobType, and in the processes that inherit the variable from there. The entry is no
// variable's name, so a release without facts ignores it.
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
