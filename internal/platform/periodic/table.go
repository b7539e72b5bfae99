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
}

// The jobs.
var (
	ScheduledBackup = declare("scheduled-backup", time.Minute, 5*time.Minute, "")
	BackupExpiry    = declare("backup-expiry", time.Minute, 30*time.Minute, "scheduled backups past backup.retention or backup.thinAfter")
	ArchivePacking  = declare("archive-packing", time.Minute, 30*time.Minute, "segments that a pack has replaced")
	ArchiveExpiry   = declare("archive-expiry", time.Hour, time.Hour, "segments and packs past backup.archiveRetention")
	HeadExpiry      = declare("archive-head-expiry", time.Minute, 30*time.Minute, "heads that were superseded a minute ago")
	StoreWatch      = declare("operations-store-watch", 5*time.Second, time.Minute, "")
	OpenWork        = declare("open-work", time.Minute, 5*time.Minute, "its record of notices about work that was closed an hour ago")
)

// Table lists all jobs.
var Table []Job

func declare(name string, interval, deadline time.Duration, deletes string) Job {
	job := Job{Name: name, Interval: interval, Deadline: deadline, Deletes: deletes}
	Table = append(Table, job)
	return job
}
