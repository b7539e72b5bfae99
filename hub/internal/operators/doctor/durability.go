package doctor

import (
	"slices"
	"time"
)

const (
	// minReplicas is the fewest replicas with which a partition survives the loss of a node.
	minReplicas = 3
	// maxReconciliationAge allows a daily run to be a day late.
	maxReconciliationAge = 48 * time.Hour
)

func (e *examination) cluster() {
	if e.Replicas > 0 && e.Replicas < minReplicas {
		e.find("replication", Error, "Run three nodes, then payhub cluster scale --factor 3.",
			"The replication factor is %d, so the cluster does not survive the loss of a node.", e.Replicas)
	}
	if e.DataFormat > 0 && e.DataFormat < e.NewestFormat {
		e.find("data-format", Warning, "Run payhub cluster raise-format once you will not roll the upgrade back.",
			"The cluster writes data format %d, so the features of format %d are off.", e.DataFormat, e.NewestFormat)
	}
	if e.Config.Operations.Store == "none" {
		e.find("operations-store", Error, "Set operations.store to postgres://….",
			"There is no operations store: stalled payments are not detected, and nothing is reconciled or recovered after a restore.")
	}
}

func (e *examination) exporters() {
	for _, x := range e.Exporters {
		switch x.Status {
		case "PAUSED":
			e.find("exporters", Warning, "Run payhub exporter resume "+x.ID+".", "The exporter %s is paused, and the log grows.", x.ID)
		case "DISABLED", "DELETED":
			e.find("exporters", Error, "Run payhub exporter enable "+x.ID+", or remove it from the configuration.",
				"The exporter %s is disabled, and misses records.", x.ID)
		}
	}
	if !e.Config.HasRole("engine") { // only engines run exporters
		return
	}
	if !slices.ContainsFunc(e.Exporters, func(x Exporter) bool { return x.Audits }) {
		e.find("audit", Error, "Add an exporter with the default filter, such as {kind: file, dir: /var/lib/payhub/audit}.",
			"No exporter writes the audit stream, so there is no lasting record of who did what.")
	}
	if !e.Config.Backup.ArchivesLog() && !slices.ContainsFunc(e.Exporters, func(x Exporter) bool { return x.Rebuilds }) {
		e.find("recovery", Warning, "Set backup.archive to log.",
			"The log is not archived, and no exporter writes a stream from which the operations store can be rebuilt after a restore.")
	}
}

func (e *examination) backups() {
	b := e.Config.Backup
	switch {
	case !e.Config.HasRole("engine"):
		return
	case b.Store == "":
		e.find("backup", Error, "Set backup.store and backup.interval.", "No backups are taken.")
		return
	case b.Interval == 0:
		e.find("backup", Warning, "Set backup.interval, for example to 1h.", "Backups are not scheduled.")
	}
	if len(b.Recipients) == 0 {
		e.find("backup", Warning, "Set backup.recipients to an age public key.", "Backups hold personal data and are not encrypted.")
	}
	const fix = "Run payhub backup create; payhub backup list shows why backups fail."
	switch {
	case e.Backup == nil:
	case e.Backup.Newest.IsZero():
		e.find("backup", Error, fix, "There is no complete backup.")
	case b.Interval > 0 && e.Now.Sub(e.Backup.Newest) > 2*b.Interval+time.Minute:
		e.find("backup", Error, fix, "The newest complete backup is from %s, although backup.interval is %s.",
			e.Backup.Newest.UTC().Format(time.RFC3339), b.Interval)
	}
	if e.Backup != nil && b.ArchivesLog() {
		e.archive()
	}
	if e.Backup != nil {
		e.restorable()
	}
}

// maxUnverified is the threshold of the alert RestoreUnverified.
const maxUnverified = 15 * time.Minute

func (e *examination) restorable() {
	const runbook = "See BackupDamaged in docs/guides/operate/alerts.md."
	b := e.Backup
	switch {
	case b.Damage != "":
		e.find("restore", Error, "Run payhub backup create. "+runbook, "The backup store is damaged, so a restore would fail: %s.", b.Damage)
		return
	case b.PastDamage != "":
		e.find("past-damage", Warning, "Take a copy of the operations store. "+runbook,
			"The backup store has older damage, so a restore may be unable to rebuild a lost operations store: %s.", b.PastDamage)
	}
	if !b.VerifiedUntil.IsZero() && b.ArchivedUntil.Sub(b.VerifiedUntil) > maxUnverified {
		e.find("restore", Warning, "See RestoreUnverified in docs/guides/operate/alerts.md.",
			"A restore is verified only up to %s.", b.VerifiedUntil.UTC().Format(time.RFC3339))
	}
}

// maxArchiveLag is well above the interval at which an idle archive is renewed.
const maxArchiveLag = time.Minute

func (e *examination) archive() {
	const fix = "Repair backup.store; payhub exporter list shows why the exporter log-archive fails."
	switch until := e.Backup.ArchivedUntil; {
	case until.IsZero():
		e.find("archive", Error, fix, "The log's archive is empty, so a restore would lose all that follows its backup.")
	case e.Now.Sub(until) > maxArchiveLag:
		e.find("archive", Error, fix, "The log's archive is %s behind, and a restore would lose that time.", e.Now.Sub(until).Round(time.Second))
	}
	if !e.Backup.Newest.IsZero() && e.Backup.ArchivedSince.After(e.Backup.Newest) {
		e.find("archive", Error, "Run payhub backup create.",
			"The log's archive has a gap after the newest backup, and no restore crosses a gap.")
	}
}

// ledgers checks that PostgreSQL cannot lose a posting that it has confirmed. The journal would say that money moved, and the books not.
func (e *examination) ledgers() {
	for _, l := range e.Ledgers {
		waitsForStandby := l.SynchronousStandby != "" && l.SynchronousCommit != "local" && l.SynchronousCommit != "off"
		switch {
		case l.Fsync != "on" || l.SynchronousCommit == "off":
			e.find("ledger", Error, "Set fsync and synchronous_commit to on in PostgreSQL.",
				"The database of the ledger of %q confirms postings before they are on its disk.", l.Tenant)
		case l.Standbys > 0 && !waitsForStandby:
			e.find("ledger", Error, "Set synchronous_standby_names and synchronous_commit = on, and promote only a synchronous standby.",
				"The database of the ledger of %q replicates asynchronously, so a failover can lose postings of committed payments.", l.Tenant)
		}
	}
}

func (e *examination) tenants() {
	if e.Config.Clustered() && len(e.Config.Hub.Peers) > 0 && e.Config.Hub.Key == "" {
		e.find("hub-key", Warning, "Give all nodes the same file in hub.key.", "Each node signs messages to peer hubs with a key of its own.")
	}
}

func (e *examination) reconciliations() {
	for _, r := range e.Reconciliations {
		fix := "Run payhub reconcile --tenant " + r.Tenant + " --date DAY for each day that is missing."
		switch {
		case r.Failure != "":
			e.find("reconciliation", Warning, fix, "The last reconciliation of %q failed: %s.", r.Tenant, r.Failure)
		case !r.Last.IsZero() && e.Now.Sub(r.Last) > maxReconciliationAge:
			e.find("reconciliation", Warning, fix, "The tenant %q was last reconciled on %s.", r.Tenant, r.Last.UTC().Format(time.DateOnly))
		}
		if r.OpenBreaks > 0 {
			e.find("reconciliation", Error, "Resolve them: payhub break list.",
				"The tenant %q has %d open reconciliation breaks.", r.Tenant, r.OpenBreaks)
		}
	}
}
