package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/payhub/payhub/exporter/file"
)

// These are the schemas of `payhub init`. A tenant's id completes the second.
const (
	storeSchema   = "payhub_operations"
	ledgerSchemas = "payhub_ledger_"
)

// A resource is something that an installation uses up. CPU is in ms, and all others are in KB.
type resource int

const (
	databaseCPU resource = iota
	storeSize
	ledgerSize
	databaseWAL
	auditWritten // before its compaction
	auditSize
	logWritten
	archiveSize
	dataSize
	backupSize
	resources
)

// auditExporter is the id of the audit stream's exporter.
const auditExporter = "audit"

// usage has an amount of each resource.
type usage [resources]float64

// usage takes a backup, and measures what the idle installation has used so far.
func (s *installation) usage(ctx context.Context) (u usage, err error) {
	// A backup includes the records that the exporters have not acknowledged yet.
	if err := pause(ctx, 1500*time.Millisecond); err != nil {
		return u, err
	}
	u[databaseCPU] = milliseconds(cpuOfTree(s.database.PID()))
	conn, err := pgx.Connect(ctx, s.database.URL(""))
	if err != nil {
		return u, err
	}
	defer conn.Close(ctx)
	const sizes = `SELECT sum(size) FILTER (WHERE schemaname = $1), sum(size) FILTER (WHERE starts_with(schemaname, $2)),
		(pg_current_wal_lsn() - '0/0') / 1024 FROM (SELECT schemaname, pg_total_relation_size(relid) / 1024 AS size FROM pg_stat_user_tables) t`
	if err := conn.QueryRow(ctx, sizes, storeSchema, ledgerSchemas).Scan(&u[storeSize], &u[ledgerSize], &u[databaseWAL]); err != nil {
		return u, err
	}
	if u[auditWritten], _, err = s.measureStream(auditExporter); err != nil {
		return u, err
	}
	spent, err := s.spent(ctx)
	if err != nil {
		return u, err
	}
	u[logWritten] = spent.logged / 1024 / installedNodes
	backups := filepath.Join(s.dir, "backups")
	u[archiveSize] = folderSize(filepath.Join(backups, "archive")) * 1024
	earlier := folderSize(backups)
	_, err = s.shell(ctx, `. users/admin.env; "$HUB" backup create`)
	u[backupSize] = (folderSize(backups) - earlier) * 1024
	u[dataSize] = folderSize(filepath.Join(s.dir, "data")) * 1024 / installedNodes
	return u, err
}

// measureStream returns the KB of a stream's lines, and the share of them that a rotation leaves. That share is 0 for a short stream,
// because it ignores the first file of each folder, which has the deployments.
func (s *installation) measureStream(exporter string) (linesKB, share float64, err error) {
	names, err := filepath.Glob(filepath.Join(s.dir, "streams", "*", exporter+"-*", "*"))
	if err != nil {
		return 0, 0, err
	}
	var lines, before, after int64
	for _, name := range names {
		content, err := os.ReadFile(name)
		var manifest file.Manifest
		if err == nil && filepath.Base(name) == file.ManifestName {
			err = json.Unmarshal(content, &manifest)
		}
		if err != nil {
			return 0, 0, err
		}
		if filepath.Ext(name) == ".jsonl" {
			lines += int64(len(content))
		}
		for i, f := range manifest.Files {
			lines += f.Bytes
			if i > 0 {
				before, after = before+f.Bytes, after+f.Size
			}
		}
	}
	return float64(lines) / 1024, float64(after) / float64(max(before, 1)), nil
}

// usageSince returns what the installation has used since an earlier measurement, with the audit stream as it is once it is rotated.
func (s *installation) usageSince(ctx context.Context, before usage) (usage, error) {
	u, err := s.usage(ctx)
	if err != nil {
		return u, err
	}
	for r := range u {
		u[r] -= before[r]
	}
	_, share, err := s.measureStream(auditExporter)
	if err == nil && share == 0 {
		err = errors.New("too few payments were made to rotate the audit stream")
	}
	u[auditSize] = u[auditWritten] * share
	return u, err
}
