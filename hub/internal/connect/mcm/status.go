package mcm

import (
	"cmp"
	"context"
	"net/http"
	"time"
)

// statusReport is what the scheme's operator sees of an enrolment, by the Connection Manager's names of the steps.
type statusReport map[string]stepStatus

type stepStatus struct {
	Status      string    `json:"status"`
	Description string    `json:"stateDescription"`
	Updated     time.Time `json:"lastUpdated"`
}

// statusOf leaves the text of an error out, because it may name our files and hosts.
func statusOf(step Step, err error, now time.Time) stepStatus {
	switch now = now.UTC().Truncate(time.Second); {
	case err != nil:
		return stepStatus{"inError", "failed", now}
	case step.Waiting:
		return stepStatus{"inProgress", "waiting for the scheme's operator", now}
	}
	return stepStatus{"completed", cmp.Or(step.Warning, "done"), now}
}

// report only warns of a failure, because an older Connection Manager takes no reports and payments need none.
func (e *enrolment) report(ctx context.Context, report statusReport) Step {
	step := Step{Name: "our status report"}
	if err := e.client.call(ctx, http.MethodPost, e.base+"/states", report, new(any)); err != nil {
		step.Warning = err.Error()
	}
	return step
}
