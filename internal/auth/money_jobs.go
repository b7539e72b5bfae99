package auth

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// hubJobs are the prefixes of payhub's own job types whose results move money or authorise it: the money tasks, the jobs of flows
// without legs, and the hub's hooks, batches, inbox and operator actions.
var hubJobs = []string{contract.StepPrefix, "ams.", "gsma.", "mpesa.", "mojaloop.", "scheme.", "hub.", "inbox.", contract.JobOperatorAct}

// moneyJobs are those, and the prefixes of Payment Hub EE's.
var moneyJobs = slices.Concat(hubJobs, []string{
	"block-funds", "book-funds", "release-block", "payer-request-confirm", "send-transfer-request", "payee-commit", "payee-deposit",
	"payee-loan", "payee-transfer-response", "transfer-settlement", "transfer-validation-and-settlement", "transfer-clearing",
	"init-transfer", "get-transaction-status", "initiateTransfer", "initiateIntTransfer", "initiatePayeeDeposit", "transactionState",
	"mockPayerBlock", "mockBook", "mockInitiate",
})

// IsHubJob is [IsMoneyJob] for payhub's own job types.
func IsHubJob(jobType string) bool {
	return slices.ContainsFunc(hubJobs, func(prefix string) bool { return strings.HasPrefix(jobType, prefix) })
}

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

// ServesMoneyJobs reports whether the subject's grants name any of payhub's own money jobs.
func (s *Subject) ServesMoneyJobs() bool { return slices.ContainsFunc(s.namedMoneyJobs(), IsHubJob) }

// Names reports whether one of the subject's grants names a money job.
func (s *Subject) Names(moneyJob string) bool {
	return slices.ContainsFunc(s.Grants, func(g Grant) bool { return slices.Contains(g.JobTypes, moneyJob) }) ||
		slices.ContainsFunc(s.namedMoneyJobs(), func(pattern string) bool { return matches(pattern, moneyJob) })
}

// WithoutUnnamedMoneyJobs narrows a result of [Subject.DirectJobTypes]. The first pattern that matches decides, and a leading ! denies.
// declared are the tenants' own money jobs.
func (s *Subject) WithoutUnnamedMoneyJobs(allowed, declared []string) []string {
	patterns := s.namedMoneyJobs()
	for _, jobType := range declared {
		if !s.Names(jobType) {
			patterns = append(patterns, "!"+jobType)
		}
	}
	for _, prefix := range moneyJobs {
		patterns = append(patterns, "!"+prefix+"*")
	}
	if len(allowed) == 0 {
		allowed = []string{"*"}
	}
	return append(patterns, allowed...)
}
