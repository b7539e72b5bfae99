// Package doctor judges whether an installation is fit for production. It is pure: the server gathers the [Facts] of a running node,
// and [Examine] names each unsafe or missing thing with its fix.
package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
)

// The levels of a finding. An error can lose money or data, or lets a user act unchecked; a warning is anything else.
const (
	Error   = "error"
	Warning = "warning"
)

// Finding is one problem.
type Finding struct {
	// Check names the subject, such as backup. Scripts may rely on it.
	Check   string
	Level   string
	Problem string
	Fix     string
}

// Facts are what one node knows about the installation.
type Facts struct {
	Config *config.Config
	Now    time.Time
	// Reported are the findings of the cluster, the node and its connectors, and those for facts that could not be read.
	Reported []Finding
	// OptionalActions are the kinds of operator action that need an approval only if they are listed.
	OptionalActions []string
	// Replicas is the cluster's replication factor, and DataFormat its format; 0 on a node that cannot tell.
	Replicas, DataFormat, NewestFormat int
	// Nodes is the size of the cluster; 0 on a node that cannot tell.
	Nodes int

	Exporters    []Exporter
	Certificates []Certificate
	Keys         []Key
	Ledgers      []Ledger
	Databases    []Database
	// Learned are the certificates and keys that are in no file of the node.
	Learned []Expiry
	// Backup is nil if this node has not listed the backups.
	Backup          *Backup
	Reconciliations []Reconciliation

	// AwaitsRecovery is true between a restore and its recovery.
	AwaitsRecovery bool
	// HasOtherLog is true while the hub is stopped because a store has records that the engine lacks.
	HasOtherLog bool
	// RestoredAt is the time of the last restore, and BackupAt that of its backup. Each may be zero.
	BackupAt, RestoredAt time.Time
}

// Exporter is an exporter of the cluster.
type Exporter struct {
	ID, Status string
	// Audits is true if it exports the records of the audit stream, and Rebuilds if it exports all that the operations store needs, in clear.
	Audits, Rebuilds bool
}

// Certificate is the certificate in the file of a setting that expires first.
type Certificate struct {
	Setting string
	Expires time.Time
}

// Key is an API key that is not revoked.
type Key struct {
	Name, Role, Owner string
	Tenants           []string
	Expires           time.Time
}

// Ledger describes a tenant's built-in ledger on PostgreSQL, and the durability settings of its server.
type Ledger struct {
	Tenant                                       string
	Fsync, SynchronousCommit, SynchronousStandby string
	Standbys                                     int
	// Identity is the id of the books, Owner the tenant that the settings name, and StoredOwner the one that the books name.
	Identity, Owner, StoredOwner string
}

// Database is a PostgreSQL server with ledgers or the operations store.
type Database struct {
	Address string
	// PerNode is the most connections that one node opens, and Available how many the server gives to ordinary users.
	PerNode, Available int
}

// Backup describes the backup store. A time is zero if there is no such thing.
type Backup struct {
	// Newest is the time of the newest complete backup.
	Newest time.Time
	// The archive has the whole log of all partitions between these times.
	ArchivedSince, ArchivedUntil time.Time
	// VerifiedUntil is the time up to which the store is known to have all that a restore needs.
	VerifiedUntil time.Time
	// Damage would fail a restore now. PastDamage is the last of the past day.
	Damage, PastDamage string
}

// Reconciliation is the state of a tenant's reconciliation.
type Reconciliation struct {
	Tenant string
	// Last is when its latest run began, and Failure why that run failed.
	Last       time.Time
	Failure    string
	OpenBreaks int64
}

type examination struct {
	Facts
	findings []Finding
}

func (e *examination) find(check, level, fix, format string, args ...any) {
	e.findings = append(e.findings, Finding{Check: check, Level: level, Problem: fmt.Sprintf(format, args...), Fix: fix})
}

// Examine returns the findings, errors first.
func Examine(f Facts) []Finding {
	e := &examination{Facts: f, findings: slices.Clone(f.Reported)}
	for _, check := range []func(){
		e.access, e.authority, e.approvals, e.keys, e.certificates, e.learned, e.masking, e.retention, e.outbound,
		e.cluster, e.exporters, e.backups, e.ledgers, e.ledgerOwners, e.connections, e.tenants, e.reconciliations,
	} {
		check()
	}
	slices.SortStableFunc(e.findings, func(a, b Finding) int { return cmp.Compare(a.Level, b.Level) })
	return e.findings
}
