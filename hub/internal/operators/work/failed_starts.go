package work

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/starts"
)

// failedStarts returns the ids of the payments that an exception about a failed start concerns: its own, or those that were to pass
// its credits on.
func failedStarts(s subject) (ids []string) {
	if s.Payment.Terms.Start != nil && s.Payment.Status().State == contract.Aborted {
		return []string{s.Payment.Terms.TransactionID}
	}
	for _, attempt := range s.Payment.Flow.Starts.Attempts {
		if attempt.Failed() && attempt.TransactionID != "" && attempt.Grant == "" {
			ids = append(ids, attempt.TransactionID)
		}
	}
	return ids
}

func payAgainCandidates(s subject) (all []Candidate, _ error) {
	for _, id := range failedStarts(s) {
		all = append(all, post("pay-again:"+id, "Pay it again", nil, "/api/v1/transfers/{id}/pay-again", id))
	}
	if len(all) == 1 {
		all[0].ID = "pay-again"
	}
	return all, nil
}

// wasPaidAgain reports whether staff have repeated a failed start. If that payment fails too, it opens an exception of its own.
func wasPaidAgain(s subject) bool {
	return slices.ContainsFunc(failedStarts(s), func(id string) bool {
		again, err := s.find(starts.AgainID(s.Payment.Terms.Owner(), id))
		return again != nil && err == nil
	})
}
