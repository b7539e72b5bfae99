package auth

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// moneyJobs are the prefixes of the job types whose results move money or authorise it: the money tasks, the jobs of flows without legs,
// and the hub's own hooks, batches, inbox and operator actions.
var moneyJobs = []string{contract.StepPrefix, "ams.", "gsma.", "mpesa.", "mojaloop.", "scheme.", "hub.", "inbox.", contract.JobOperatorAct}

// IsMoneyJob reports whether a job type is a money job, or a pattern matches only such jobs.
func IsMoneyJob(jobType string) bool {
	return slices.ContainsFunc(moneyJobs, func(prefix string) bool { return strings.HasPrefix(jobType, prefix) })
}

// namedMoneyJobs returns the patterns by which the subject's grants name money jobs. A wider pattern, such as *, names none.
func (s *Subject) namedMoneyJobs() (patterns []string) {
	for _, g := range s.Grants {
		for _, pattern := range g.JobTypes {
			if IsMoneyJob(pattern) {
				patterns = append(patterns, pattern)
			}
		}
	}
	return patterns
}

// ServesMoneyJobs reports whether the subject's grants name any money job.
func (s *Subject) ServesMoneyJobs() bool { return len(s.namedMoneyJobs()) > 0 }

// Names reports whether one of the subject's grants names a money job.
func (s *Subject) Names(moneyJob string) bool {
	return slices.ContainsFunc(s.namedMoneyJobs(), func(pattern string) bool { return matches(pattern, moneyJob) })
}

// WithoutUnnamedMoneyJobs narrows a result of [Subject.DirectJobTypes]. The first pattern that matches decides, and a leading ! denies.
func (s *Subject) WithoutUnnamedMoneyJobs(allowed []string) []string {
	patterns := s.namedMoneyJobs()
	for _, prefix := range moneyJobs {
		patterns = append(patterns, "!"+prefix+"*")
	}
	if len(allowed) == 0 {
		allowed = []string{"*"}
	}
	return append(patterns, allowed...)
}
