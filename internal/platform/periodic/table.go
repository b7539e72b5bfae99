// Package periodic declares a node's housekeeping jobs in one table, and runs them. Each has a goroutine of its own, so one that is slow
// or fails holds up no other.
package periodic

import "time"

// Job is a row of the table.
type Job struct {
	// Name is in metrics, logs and the findings of payhub doctor.
	Name string
	// Interval is the pause after a successful run.
	Interval time.Duration
	// Deadline ends a run. A job whose work can take longer must continue it in its next run.
	Deadline time.Duration
	// Deletes names all that the job may delete, and is empty if that is nothing.
	Deletes string
	// RunsAtStart spares the first run its pause.
	RunsAtStart bool
}

// For returns the job of one of several subjects, such as rails. Each has its own status, and holds up no other.
func (j Job) For(subject string) Job {
	j.Name += " " + subject
	return j
}

// The jobs.
var (
	ScheduledBackup = declare(Job{Name: "scheduled-backup", Interval: time.Minute, Deadline: 5 * time.Minute})
	BackupExpiry    = declare(Job{
		Name: "backup-expiry", Interval: time.Minute, Deadline: 30 * time.Minute,
		Deletes: "scheduled backups past backup.retention or backup.thinAfter, repeated failures, and chains that have no backup left",
	})
	RestoreCheck   = declare(Job{Name: "restore-check", Interval: time.Minute, Deadline: 30 * time.Minute})
	ArchivePacking = declare(Job{
		Name: "archive-packing", Interval: time.Minute, Deadline: 30 * time.Minute,
		Deletes: "segments that a pack has replaced",
	})
	ArchiveExpiry = declare(Job{
		Name: "archive-expiry", Interval: time.Hour, Deadline: time.Hour,
		Deletes: "segments and packs past backup.archiveRetention",
	})
	HeadExpiry = declare(Job{
		Name: "archive-head-expiry", Interval: time.Minute, Deadline: 30 * time.Minute,
		Deletes: "heads that were superseded a minute ago",
	})
	StoreHeartbeat  = declare(Job{Name: "operations-store-heartbeat", Interval: 5 * time.Second, Deadline: time.Minute, RunsAtStart: true})
	StoreComparison = declare(Job{Name: "store-comparison", Interval: 5 * time.Second, Deadline: time.Minute, RunsAtStart: true})
	StoreRetention  = declare(Job{
		Name: "operations-store-retention", Interval: time.Minute, Deadline: time.Hour, RunsAtStart: true,
		Deletes: "payments, instances and events past operations.retention",
	})
	StoreUpkeep = declare(Job{
		Name: "operations-store-upkeep", Interval: time.Minute, Deadline: time.Hour,
		Deletes: "the tenants' counts by minute after two hours, and rejected requests after seven days",
	})
	WebhookRetention = declare(Job{
		Name: "webhook-retention", Interval: 10 * time.Minute, Deadline: 30 * time.Minute,
		Deletes: "old deliveries, and webhooks that were deleted or are long disabled",
	})
	OpenWork = declare(Job{
		Name: "open-work", Interval: time.Minute, Deadline: 5 * time.Minute,
		Deletes: "its record of notices about work that was closed an hour ago",
	})
	WaitingReturns    = declare(Job{Name: "waiting-returns", Interval: time.Minute, Deadline: 5 * time.Minute, RunsAtStart: true})
	ObservedSweep     = declare(Job{Name: "legacy-payment-sweep", Interval: 5 * time.Second, Deadline: time.Hour})
	ReplicaComparison = declare(Job{Name: "replica-comparison", Interval: time.Minute, Deadline: 30 * time.Minute})
	DiskSpace         = declare(Job{
		Name: "disk-space", Interval: 10 * time.Second, Deadline: time.Minute, RunsAtStart: true,
		Deletes: "the backlog of an exporter that is about to fill the disk",
	})
	ReconciliationSchedule = declare(Job{
		Name: "reconciliation-schedule", Interval: time.Minute, Deadline: 5 * time.Minute, RunsAtStart: true,
	})
	ReconciliationRetention = declare(Job{
		Name: "reconciliation-retention", Interval: time.Minute, Deadline: time.Hour, RunsAtStart: true,
		Deletes: "reconciliations past operations.retention",
	})
	RailCheck         = declare(Job{Name: "rail-check", Interval: 5 * time.Minute, Deadline: time.Hour, RunsAtStart: true})
	RailTopUp         = declare(Job{Name: "rail-top-up", Interval: time.Minute, Deadline: time.Minute})
	ReaperSupervision = declare(Job{Name: "legacy-reaper-supervision", Interval: time.Minute, Deadline: time.Minute, RunsAtStart: true})
)

// Table lists all jobs.
var Table []Job

func declare(job Job) Job {
	Table = append(Table, job)
	return job
}
