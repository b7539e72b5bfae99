package examine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// unsentFor is how long a sealed submission may wait before the doctor reports it.
const unsentFor = 15 * time.Minute

// troubledSubmissions reports the submissions that are in doubt, or that have not left the hub.
func (x Node) troubledSubmissions(ctx context.Context) (findings []doctor.Finding) {
	if x.Payments == nil {
		return nil
	}
	for _, q := range x.Payments.Submissions.All() {
		findings = append(findings, expiringKeys(q)...)
		open, err := q.List(ctx, 1000, "", true)
		if err != nil {
			problem := fmt.Sprintf("The submissions of %s could not be checked: %v.", q.Place(), err)
			findings = append(findings, doctor.Finding{Check: "submissions", Level: doctor.Error, Problem: problem, Fix: "Fix the cause."})
		}
		for _, s := range open {
			about := fmt.Sprintf("The submission %s of %s, with %d payouts,", s.ID, q.Place(), s.Count)
			f := doctor.Finding{Check: "submissions", Level: doctor.Error}
			switch {
			case s.State == submission.InDoubt:
				f.Problem, f.Fix = about+" is in doubt: "+s.Reason+".", "Ask the provider, and run payhub submission decide or upload."
			case s.State != submission.Sealed || time.Since(s.SealedAt) < unsentFor:
				continue
			case s.Manual:
				f.Level, f.Problem, f.Fix = doctor.Warning, about+" waits to be downloaded.", "Run payhub submission download."
			default:
				f.Problem, f.Fix = about+" has not been sent.", "See payhub submission show and payhub rail list for the cause."
			}
			findings = append(findings, f)
		}
	}
	return findings
}

// expiringKeys reports each key of a rail that is not valid in 30 days.
func expiringKeys(q *submission.Queue) (findings []doctor.Finding) {
	const day, noticeDays = 24 * time.Hour, 30
	for _, use := range q.UnusableKeys(noticeDays * day) {
		days := 0
		for days < noticeDays && !slices.Contains(q.UnusableKeys(time.Duration(days)*day), use) {
			days++
		}
		f := doctor.Finding{Check: "submissions", Level: doctor.Warning, Fix: "Exchange a new key with the bank, and set " + use.Setting + "."}
		f.Problem = fmt.Sprintf("The key that %s needs to %s expires within %d days.", q.Place(), use.Purpose, days)
		if days == 0 {
			f.Level, f.Problem = doctor.Error, fmt.Sprintf("%s has no valid key to %s.", q.Place(), use.Purpose)
		}
		findings = append(findings, f)
	}
	return findings
}
