package doctor

import (
	"cmp"
	"fmt"

	"github.com/payhub/payhub/internal/platform/periodic"
)

// OverdueJobs returns a finding for each of a node's periodic jobs that is overdue.
func OverdueJobs(jobs []periodic.Status) (findings []Finding) {
	for _, job := range jobs {
		if job.IsOverdue {
			findings = append(findings, Finding{
				Check: "periodic-jobs", Level: Warning,
				Problem: fmt.Sprintf("The job %s is overdue: %s.", job.Name, cmp.Or(job.Failure, "its run has not ended")),
				Fix:     "Fix the cause, and see PeriodicJobOverdue in docs/guides/operate/alerts.md.",
			})
		}
	}
	return findings
}
