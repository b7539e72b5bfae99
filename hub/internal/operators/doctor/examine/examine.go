// Package examine gathers the facts of a running node for package doctor, and makes the checks that must call a system.
package examine

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/dataformat"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/durability/backupcheck"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/ops"
)

// timeout leaves a request time to report the facts that could not be read.
const timeout = 8 * time.Second

// Check returns the findings of one subject.
type Check = func(context.Context) []doctor.Finding

// Node has the parts of a node that the doctor reads.
type Node struct {
	*config.Loaded
	IsDev   bool
	Client  *sdk.Client
	Catalog exporters.Catalog
	Ledgers map[string]*ledger.Ledger
	// Each of these is nil if the node lacks the part.
	Store    *ops.Store
	Member   Member
	Local    *enginenode.Node
	Verifier *backupcheck.Verifier
	Payments *Payments
	// Learned lists the certificates and keys that are in no file of the node.
	Learned func(context.Context) []doctor.Expiry
	// Reported and Checks are the caller's own.
	Reported []doctor.Finding
	Checks   []Check
}

// Payments has the parts that only a node which serves payments has opened.
type Payments struct {
	Places      *places.Directory
	Rails       places.Set
	Submissions *submission.Service
	// BindingWarnings lists the tenants' flows and hooks that payments cannot use.
	BindingWarnings func() []string
}

// Examine returns the diagnosis of a node. cluster may be nil.
func (x Node) Examine(ctx context.Context, cluster *backoffice.Cluster) backoffice.Diagnosis {
	if x.IsDrill { // The checks are for production. An error keeps a script from taking a drill for that.
		notice := backoffice.DoctorFinding{Check: "drill", Level: doctor.Error, Problem: restore.DrillNotice, Fix: restore.DrillCure}
		return backoffice.Diagnosis{NodeID: x.Engine.NodeID, Findings: []backoffice.DoctorFinding{notice}}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	f := doctor.Facts{Config: &x.Config, Now: time.Now(), NewestFormat: dataformat.Known().Newest}
	for _, kind := range backoffice.OptionalApproval() {
		if slices.Contains(config.AllApprovals(), string(kind)) {
			f.OptionalActions = append(f.OptionalActions, string(kind))
		}
	}
	f.OptionalActions = append(f.OptionalActions, auth.FurtherApprovals()...)
	x.readNode(&f, cluster)
	f.Reported = slices.Concat(f.Reported, x.Reported, x.blindPulls(), x.schemaWork(f.Now))
	awaitFindings := startChecks(ctx, slices.Concat(
		[]Check{x.troubledPlaces, x.missingRails, x.troubledSubmissions, x.unreachableMailboxes}, x.Checks,
		[]Check{x.kafkaTopics, x.unloadedGossipKeys, x.streamGaps, x.unusableStandby, x.lenientFlows})...)
	// Each reader sets fields of its own.
	readers := map[string]func(context.Context, *doctor.Facts) error{
		"exporters": x.readExporters, "certificates": x.readCertificates, "api-keys": x.readKeys, "backup": x.readBackups,
		"ledger": x.readDatabases, "reconciliation": x.readReconciliations, "scheme-keys": x.readLearned, "recovery": x.readRestore,
	}
	checks := slices.Sorted(maps.Keys(readers))
	errs := make([]error, len(checks))
	var reading sync.WaitGroup
	for i, check := range checks {
		reading.Go(func() { errs[i] = readers[check](ctx, &f) })
	}
	reading.Wait()
	f.Reported = append(f.Reported, awaitFindings()...)
	for i, err := range errs {
		if err != nil {
			f.Reported = append(f.Reported, doctor.Finding{
				Check: checks[i], Level: doctor.Error, Problem: "This could not be checked: " + err.Error() + ".",
				Fix: "Fix the cause, and check again.",
			})
		}
	}
	diagnosis := backoffice.Diagnosis{NodeID: x.Engine.NodeID, Findings: []backoffice.DoctorFinding{}, Restore: restoreStatus(f)}
	for _, finding := range doctor.Examine(f) {
		diagnosis.Findings = append(diagnosis.Findings, backoffice.DoctorFinding(finding))
	}
	for _, advice := range doctor.Advise(f.Config) {
		diagnosis.Advice = append(diagnosis.Advice, backoffice.DoctorAdvice(advice))
	}
	for _, e := range doctor.Expiries(f) {
		diagnosis.Expiries = append(diagnosis.Expiries, backoffice.Expiry{
			Kind: e.Kind, Name: e.Name, Failing: e.Problem != nil,
			CreatedAt: max(e.Created.UnixMilli(), 0), ExpiresAt: max(e.Expires.UnixMilli(), 0),
		})
	}
	return diagnosis
}

// startChecks runs checks in parallel, so that one whose database hangs does not use up the time of the others.
func startChecks(ctx context.Context, checks ...Check) (await func() []doctor.Finding) {
	findings := make([][]doctor.Finding, len(checks))
	var running sync.WaitGroup
	for i, check := range checks {
		running.Go(func() { findings[i] = check(ctx) })
	}
	return func() []doctor.Finding {
		running.Wait()
		return slices.Concat(findings...)
	}
}

func (x Node) readLearned(ctx context.Context, f *doctor.Facts) error {
	f.Learned = x.Learned(ctx)
	return nil
}

func (x Node) readRestore(ctx context.Context, f *doctor.Facts) error {
	last, err := restored.Last(ctx, x.Client)
	f.AwaitsRecovery, f.HasOtherLog = last.AwaitsRecovery && !restore.IsPlainEngine(ctx, x.Loaded, x.Client), last.OtherLog.Active
	f.BackupAt, f.RestoredAt = last.BackupAt, last.At
	return err
}

// readNode adds what the cluster and this node report about themselves.
func (x Node) readNode(f *doctor.Facts, cluster *backoffice.Cluster) {
	report := func(check, level, problem, fix string) {
		f.Reported = append(f.Reported, doctor.Finding{Check: check, Level: level, Problem: problem, Fix: fix})
	}
	if cluster != nil {
		f.Replicas, f.Nodes = int(cluster.ReplicationFactor), int(cluster.ClusterSize)
		levels := map[backoffice.Level]string{backoffice.Bad: doctor.Error, backoffice.Wait: doctor.Warning}
		for _, finding := range cluster.Findings {
			if finding.Level != backoffice.Good {
				report("cluster", levels[finding.Level], finding.What, finding.Cure)
			}
		}
	}
	if engine := x.Local; engine != nil {
		f.DataFormat = engine.Configuration().Format
		if text := engine.Space().Warning(); text != "" {
			report("disk", doctor.Warning, text, "Free disk space, or enlarge the volume of engine.data.")
		}
		const clockFix = "Correct the clocks with NTP, and see ClockAhead in docs/guides/operate/alerts.md."
		if engine.ClockJumped() {
			report("clock", doctor.Error, "This node's clock has jumped forward. The node ignores the jump, because other nodes disagree.", clockFix)
		}
		if partition, by := engine.TimeAhead(); by > enginenode.MaxClockJump && !x.IsDev {
			const text = "The time of partition %d is %s ahead of this node's clock, so its payments are made and expire early."
			report("clock", doctor.Error, fmt.Sprintf(text, partition, by.Round(time.Second)), clockFix)
		}
	}
	if x.Payments != nil {
		for _, text := range x.Payments.BindingWarnings() {
			report("bindings", doctor.Error, text, "Deploy the model, or correct the tenant's flows and hooks.")
		}
	}
	if x.IsDev {
		report("dev", doctor.Error, "This is payhub dev, whose accounts and providers are simulated.",
			"Run payhub init, and start payhub server.")
	}
}

func (x Node) readExporters(ctx context.Context, f *doctor.Facts) error {
	configured, err := x.Catalog.Read(ctx, x.Loaded)
	if err != nil {
		return err
	}
	for _, c := range configured {
		if c.HasSink() {
			f.Exporters = append(f.Exporters, doctor.Exporter{ID: c.ID, Audits: c.Audits(), Rebuilds: c.Rebuilds()})
		}
	}
	if x.Member != nil {
		for _, state := range x.Member.ExporterStates(ctx).Exporters {
			f.Exporters = append(f.Exporters, doctor.Exporter{ID: state.ID, Status: state.Status})
		}
	}
	return nil
}

func (x Node) readCertificates(_ context.Context, f *doctor.Facts) error {
	files := map[string]string{
		"gateway.security.cert": x.Gateway.Security.Cert, "gateway.security.ca": x.Gateway.Security.CA,
		"node.security.cert": x.Node.Security.Cert, "node.security.ca": x.Node.Security.CA,
		"hub.security.cert": x.Hub.Security.Cert, "scheme.security.cert": x.Scheme.Security.Cert,
		"callbacks.security.cert": x.Callbacks.Security.Cert, "scheme.security.ca": x.Scheme.Security.CA,
	}
	for _, t := range x.Hub.Tenants {
		for key, tls := range map[string]netconf.Certificates{"tls": t.Mojaloop.TLS, "connectionManager.tls": t.Mojaloop.ConnectionManager.TLS} {
			files["mojaloop."+key+".cert of "+t.ID], files["mojaloop."+key+".ca of "+t.ID] = tls.Cert, tls.CA
		}
	}
	for _, setting := range slices.Sorted(maps.Keys(files)) {
		if files[setting] == "" {
			continue
		}
		text, err := os.ReadFile(files[setting])
		if err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
		var ends []time.Time
		for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
			if c, err := x509.ParseCertificate(block.Bytes); err == nil { // a file may hold its key too
				ends = append(ends, c.NotAfter)
			}
		}
		if len(ends) == 0 {
			return fmt.Errorf("%s: the file has no certificate", setting)
		}
		f.Certificates = append(f.Certificates, doctor.Certificate{Setting: setting, Expires: slices.MinFunc(ends, time.Time.Compare)})
	}
	return nil
}

func (x Node) readKeys(_ context.Context, f *doctor.Facts) error {
	keys, err := guard.ReadValidKeys(x.Gateway.Security.APIKeys)
	for _, k := range keys {
		f.Keys = append(f.Keys, doctor.Key{Name: k.Name, Role: string(k.Role), Owner: k.Owner, Tenants: k.Tenants, Expires: k.Expires})
	}
	return err
}

func (x Node) readBackups(ctx context.Context, f *doctor.Facts) error {
	if !x.HasRole("engine") || x.Backup.Store == "" {
		return nil
	}
	store, err := backup.Open(x.Backup.Store, os.Getenv)
	if err != nil {
		return err
	}
	found := &doctor.Backup{}
	heads, err := logarchive.ReadHeads(ctx, store, nil)
	if err != nil {
		return err
	}
	found.ArchivedSince, found.ArchivedUntil = heads.Span()
	ids, err := backup.IDs(ctx, store)
	if err != nil {
		return err
	}
	slices.Sort(ids)
	for _, id := range slices.Backward(ids) {
		status, err := backup.ReadStatus(ctx, store, id, backup.Working{})
		if err != nil {
			return err
		}
		if status.State != backup.Completed {
			continue
		}
		cluster, err := backup.ReadCluster(ctx, store, id)
		if err != nil {
			return err
		}
		found.Newest = time.UnixMilli(cluster.Created)
		break
	}
	f.Backup = found
	if x.Verifier == nil {
		return nil
	}
	health, err := x.Verifier.Health(ctx)
	found.Damage, found.PastDamage = health.Damage, health.LastDamage
	if health.Until > 0 {
		found.VerifiedUntil = time.UnixMilli(health.Until)
	}
	return err
}

func (x Node) readReconciliations(ctx context.Context, f *doctor.Facts) error {
	if x.Store == nil {
		return nil
	}
	runs := ops.NewReconciliations(x.Store)
	breaks, err := runs.OpenBreaks(ctx)
	if err != nil {
		return err
	}
	for _, id := range x.TenantIDs() {
		latest, err := runs.List(ctx, ops.ReconciliationFilter{Tenant: id}, ops.Page{Limit: 1})
		if err != nil {
			return err
		}
		r := doctor.Reconciliation{Tenant: id, OpenBreaks: breaks[id]}
		if len(latest.Items) > 0 {
			r.Last = time.UnixMilli(latest.Items[0].CreatedAt)
			if latest.Items[0].Held == nil { // A held statement waits for an approver.
				r.Failure = latest.Items[0].Error
			}
		}
		f.Reconciliations = append(f.Reconciliations, r)
	}
	return nil
}
