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

// The jobs.
var (
	ScheduledBackup = declare(Job{Name: "scheduled-backup", Interval: time.Minute, Deadline: 5 * time.Minute})
	BackupExpiry    = declare(Job{
		Name: "backup-expiry", Interval: time.Minute, Deadline: 30 * time.Minute,
		Deletes: "scheduled backups past backup.retention or backup.thinAfter",
	})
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
	StoreHeartbeat = declare(Job{Name: "operations-store-heartbeat", Interval: 5 * time.Second, Deadline: time.Minute, RunsAtStart: true})
	StoreRetention = declare(Job{
		Name: "operations-store-retention", Interval: time.Minute, Deadline: time.Hour, RunsAtStart: true,
		Deletes: "payments, instances and events past operations.retention",
	})
	WebhookRetention = declare(Job{
		Name: "webhook-retention", Interval: 10 * time.Minute, Deadline: 30 * time.Minute,
		Deletes: "old deliveries, and webhooks that were deleted or are long disabled",
	})
	OpenWork = declare(Job{
		Name: "open-work", Interval: time.Minute, Deadline: 5 * time.Minute,
		Deletes: "its record of notices about work that was closed an hour ago",
	})
	LegacySweep       = declare(Job{Name: "legacy-payment-sweep", Interval: 5 * time.Second, Deadline: time.Hour})
	ReplicaComparison = declare(Job{Name: "replica-comparison", Interval: time.Minute, Deadline: 30 * time.Minute})
)

// Table lists all jobs.
var Table []Job

func declare(job Job) Job {
	Table = append(Table, job)
	return job
}
