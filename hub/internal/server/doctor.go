package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/hub/internal/operators/doctor/examine"
	"github.com/payhub/payhub/hub/internal/operators/rollout"
	"github.com/payhub/payhub/internal/ops"
)

// examiner has what the doctor reads of a hub. store and bindings may be nil.
type examiner struct {
	*Host
	store    *ops.Store
	bindings *rollout.Rebinder
}

func (x examiner) examine(ctx context.Context, cluster *backoffice.Cluster) backoffice.Diagnosis {
	n := examine.Node{
		Loaded: x.Loaded, IsDev: x.dev, Client: x.Client, Catalog: Exporters, Ledgers: x.ledgers, Store: x.store,
		Member: x.cluster.member(), Local: x.cluster.engine.Load(), Verifier: x.cluster.verifier.Load(),
		Learned: func(ctx context.Context) []doctor.Expiry {
			return append(x.generations.root.expiries.Read(ctx), x.expiries.Read(ctx)...)
		},
		Reported: slices.Concat(
			setupFindings(x.process), x.generations.follower.Findings(), x.overdueJobs(), lostRecords(x.node)),
		Checks: []examine.Check{x.outdatedFlows, func(ctx context.Context) []doctor.Finding { return driftFindings(ctx, x.process) }},
	}
	if x.bindings != nil {
		opened := x.safeguards()
		n.Payments = &examine.Payments{
			Places: opened.Places, Rails: opened.Rails, Submissions: x.submissions(), BindingWarnings: x.bindings.Warnings,
		}
	}
	return n.Examine(ctx, cluster)
}

func (p process) clusterFacts(ctx context.Context) backoffice.Cluster {
	facts := examine.Cluster(ctx, p.Loaded, p.cluster.member())
	facts.Version, facts.NotReady = p.options.Version, p.notReady()
	return facts
}

func lostRecords(n *node) (findings []doctor.Finding) {
	for _, loss := range n.telemetry.Losses.Recent() {
		findings = append(findings, doctor.Finding{
			Check: "audit-gap", Level: doctor.Error,
			Problem: fmt.Sprintf("The exporter %s found at %s that %s.", loss.Exporter, loss.At.UTC().Format(time.RFC3339), loss.What),
			Fix:     "See \"Fill a gap\" in docs/guides/integrate/audit.md.",
		})
	}
	return findings
}
