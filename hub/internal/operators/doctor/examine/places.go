package examine

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// troubledPlaces reports the account systems and rails that are down, paused or low on float.
func (x Node) troubledPlaces(ctx context.Context) (findings []doctor.Finding) {
	if x.Payments == nil {
		return nil
	}
	report := func(problem, fix string) {
		findings = append(findings, doctor.Finding{Check: "places", Level: doctor.Warning, Problem: problem, Fix: fix})
	}
	for _, p := range x.Payments.Places.All {
		if reason := p.WhyStopped(ctx); reason != "" {
			findings = append(findings, doctor.Finding{
				Check: "places", Level: doctor.Error, Problem: fmt.Sprintf("The ledger of %s is stopped: %s.", p.Place, reason),
				Fix: "Follow docs/guides/operate/ledger-accounts.md#a-ledger-that-was-set-back.",
			})
		}
		// A place that responds to reads again is shown as down until its next send. That needs no fix while nothing waits.
		status := p.Gate.Status()
		holdsBack := p.Gate.Down() || status.Backlog > 0
		if status.State == gate.StateDown && holdsBack {
			report(fmt.Sprintf("The place %s is down: %s.", p.Place, status.LastError),
				"Fix the cause, or contact the provider. payhub place list shows the payments that wait.")
		}
	}
	for _, c := range x.Payments.Rails {
		paused, low := c.Alerts(ctx)
		if paused {
			report(fmt.Sprintf("The rail %s is paused.", c.Place), "Fix the cause that payhub rail list shows, and run payhub rail resume.")
		}
		if low {
			report(fmt.Sprintf("The last balance of the rail %s is below its lowBalance.", c.Place), "Top up the float at the provider.")
		}
	}
	return findings
}
