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

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/dataformat"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/ops"
)

// doctorTimeout leaves a request time to report the facts that could not be read.
const doctorTimeout = 8 * time.Second

// examiner gathers the facts of package doctor. store and bindings may be nil.
type examiner struct {
	*Host
	store    *ops.Store
	bindings *bindings
}

func (x examiner) examine(ctx context.Context, cluster *backoffice.Cluster) backoffice.Diagnosis {
	if x.IsDrill {
		return diagnoseDrill(x.node)
	}
	ctx, cancel := context.WithTimeout(ctx, doctorTimeout)
	defer cancel()
	f := doctor.Facts{Config: &x.Config, Now: time.Now(), NewestFormat: dataformat.Known().Newest}
	for _, kind := range backoffice.OptionalApproval() {
		if slices.Contains(config.AllApprovals(), string(kind)) {
			f.OptionalActions = append(f.OptionalActions, string(kind))
		}
	}
	f.OptionalActions = append(f.OptionalActions, auth.FurtherApprovals()...)
	x.readNode(&f, cluster)
	f.Reported = append(f.Reported, setupFindings(x.process)...)
	f.Reported = append(f.Reported, blindPulls(x)...)
	f.Reported = append(f.Reported, supersededProviders(x.Hub.Tenants)...)
	f.Reported = append(f.Reported, settingsFindings(x.node)...)
	f.Reported = append(f.Reported, x.overdueJobs()...)
	f.Reported = append(f.Reported, lostRecords(x.node)...)
	f.Reported = append(f.Reported, x.schemaWork(f.Now)...)
	drift := func(ctx context.Context) []doctor.Finding { return driftFindings(ctx, x.process) }
	awaitFindings := startChecks(ctx, x.troubledPlaces, x.missingRails, x.troubledSubmissions, x.unreachableMailboxes,
		x.flowsWithoutLegs, drift, x.kafkaTopics, x.unloadedGossipKeys, x.streamGaps, x.unusableStandby)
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
func startChecks(ctx context.Context, checks ...func(context.Context) []doctor.Finding) (await func() []doctor.Finding) {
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

func (x examiner) readLearned(ctx context.Context, f *doctor.Facts) error {
	f.Learned = append(x.generations.root.expiries.read(ctx), x.expiries.read(ctx)...)
	return nil
}

func (x examiner) readRestore(ctx context.Context, f *doctor.Facts) error {
	last, err := restored.Last(ctx, x.Client)
	f.AwaitsRecovery, f.HasOtherLog = last.AwaitsRecovery && !isPlainEngine(ctx, x.node, x.Client), last.OtherLog.Active
	f.BackupAt, f.RestoredAt = last.BackupAt, last.At
	return err
}

// readNode adds what the cluster and this node report about themselves.
func (x examiner) readNode(f *doctor.Facts, cluster *backoffice.Cluster) {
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
	if engine := x.cluster.engine.Load(); engine != nil {
		f.DataFormat = engine.Configuration().Format
		if text := engine.Space().Warning(); text != "" {
			report("disk", doctor.Warning, text, "Free disk space, or enlarge the volume of engine.data.")
		}
		const clockFix = "Correct the clocks with NTP, and see ClockAhead in docs/guides/operate/alerts.md."
		if engine.ClockJumped() {
			report("clock", doctor.Error, "This node's clock has jumped forward. The node ignores the jump, because other nodes disagree.", clockFix)
		}
		if partition, by := engine.TimeAhead(); by > enginenode.MaxClockJump && !x.dev {
			const text = "The time of partition %d is %s ahead of this node's clock, so its payments are made and expire early."
			report("clock", doctor.Error, fmt.Sprintf(text, partition, by.Round(time.Second)), clockFix)
		}
	}
	if x.bindings != nil {
		for _, text := range x.bindings.warnings() {
			report("bindings", doctor.Error, text, "Deploy the model, or correct the tenant's flows and hooks.")
		}
	}
	if x.dev {
		report("dev", doctor.Error, "This is payhub dev, whose accounts and providers are simulated.",
			"Run payhub init, and start payhub server.")
	}
}

func (x examiner) readExporters(ctx context.Context, f *doctor.Facts) error {
	configured, err := readExporters(ctx, x.Loaded)
	if err != nil {
		return err
	}
	for _, c := range configured {
		if c.eventTopics != nil {
			continue
		}
		accepts := func(t record.ValueType, intent record.Intent) bool {
			return c.accept(&record.Record{Type: record.Event, ValueType: t, Intent: intent, Value: record.NewValue(t)})
		}
		complete := checkStoreFilter(c.accept) == nil && accepts(record.JournalValue, record.JournalAppended)
		f.Exporters = append(f.Exporters, doctor.Exporter{
			ID: c.id, Audits: c.audits(), Rebuilds: complete && !c.masks,
		})
	}
	if member := x.cluster.member(); member != nil {
		for _, state := range member.ExporterStates(ctx).Exporters {
			f.Exporters = append(f.Exporters, doctor.Exporter{ID: state.ID, Status: state.Status})
		}
	}
	return nil
}

func (x examiner) readCertificates(_ context.Context, f *doctor.Facts) error {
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

func (x examiner) readKeys(_ context.Context, f *doctor.Facts) error {
	keys, err := readAPIKeys(x.Gateway.Security.APIKeys)
	for _, k := range keys {
		f.Keys = append(f.Keys, doctor.Key{Name: k.Name, Role: string(k.Role), Owner: k.Owner, Tenants: k.Tenants, Expires: k.Expires})
	}
	return err
}

// readAPIKeys returns the keys of a file that are not revoked. The file's name may be empty.
func readAPIKeys(file string) ([]guard.Key, error) {
	if file == "" {
		return nil, nil
	}
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	keys, err := guard.ParseKeys(content)
	return slices.DeleteFunc(keys, func(k guard.Key) bool { return k.Revoked }), err
}

func (x examiner) readBackups(ctx context.Context, f *doctor.Facts) error {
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
	return x.readRestorable(ctx, found)
}

func (x examiner) readReconciliations(ctx context.Context, f *doctor.Facts) error {
	if x.store == nil {
		return nil
	}
	runs := ops.NewReconciliations(x.store)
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
