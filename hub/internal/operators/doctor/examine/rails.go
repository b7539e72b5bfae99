package examine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// missingRails reports the rails that have open payments and are no longer configured.
func (x Node) missingRails(ctx context.Context) (findings []doctor.Finding) {
	if x.Store == nil || x.Payments == nil {
		return nil
	}
	report := func(problem, fix string) {
		findings = append(findings, doctor.Finding{Check: "rails", Level: doctor.Error, Problem: problem, Fix: fix})
	}
	open, err := x.Store.OpenByRail(ctx)
	if err != nil {
		report("This could not be checked: "+err.Error()+".", "Fix the cause, and check again.")
	}
	configured := x.Payments.Rails
	for at, count := range open {
		if configured.Find(at.Tenant, at.Rail) == nil {
			report(fmt.Sprintf("Tenant %s has no rail %s, which has open payments (%d).", at.Tenant, at.Rail, count.Open),
				"Configure the rail under that id until they are final.")
		}
	}
	slices.SortFunc(findings, func(a, b doctor.Finding) int { return cmp.Compare(a.Problem, b.Problem) })
	return findings
}

// blindPulls reports the rails whose lists lack the incoming payments that they have notified.
func (x Node) blindPulls() (findings []doctor.Finding) {
	if x.Payments == nil {
		return nil
	}
	for _, c := range x.Payments.Rails {
		missed, faulty := c.Pulls.Missed()
		if !faulty {
			continue
		}
		const problem = "The pulls of rail %s of tenant %s have not found the last %d confirmed payments, so they would not find a lost one."
		findings = append(findings, doctor.Finding{
			Check: "rails", Level: doctor.Error, Problem: fmt.Sprintf(problem, c.Place.Rail, c.Place.Tenant, missed),
			Fix: "Have the provider enable pulls, and run payhub rail register. Reconcile the days since then with a statement.",
		})
	}
	return findings
}

// unreachableMailboxes lists the files of each rail that fetches them, which tests its address, its host key and its credentials.
func (x Node) unreachableMailboxes(ctx context.Context) (findings []doctor.Finding) {
	if x.Payments == nil {
		return nil
	}
	for _, c := range x.Payments.Rails {
		mailbox, fetches := c.Rail.(rail.Mailbox)
		if !fetches {
			continue
		}
		if _, err := mailbox.ListFiles(ctx); err != nil {
			findings = append(findings, doctor.Finding{
				Check: "rails", Level: doctor.Error,
				Problem: fmt.Sprintf("The files of rail %s of tenant %s cannot be listed: %v.", c.Place.Rail, c.Place.Tenant, err),
				Fix:     "Compare the rail's address, host keys, credentials and folders with those that the bank has given you.",
			})
		}
	}
	return findings
}
