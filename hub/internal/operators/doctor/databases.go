package doctor

import (
	"fmt"
	"time"
)

// ledgerOwners finds tenants that use the same books although their settings do not say so.
func (e *examination) ledgerOwners() {
	const fix = "Give each tenant a schema of its own. If they are to share their accounts, set accountSystem.ledgerOwner of %q to %q."
	first := map[string]Ledger{} // by identity
	for _, l := range e.Ledgers {
		other, shared := first[l.Identity]
		switch {
		case l.StoredOwner != "" && l.StoredOwner != l.Owner:
			e.find("ledger", Error, fmt.Sprintf(fix, l.Tenant, l.StoredOwner),
				"The tenant %q uses the ledger of %q, and can debit its customers.", l.Tenant, l.StoredOwner)
		case shared && other.Owner != l.Owner:
			e.find("ledger", Error,
				"While it has no open payments, give one of them a new id: UPDATE ledger_identity SET id = md5(random()::text).",
				"The ledgers of %q and %q are copies with one id, so payhub cannot tell them apart.", other.Tenant, l.Tenant)
		case !shared && l.Identity != "":
			first[l.Identity] = l
		}
	}
}

// connections checks that each server has room for all nodes at their busiest. It assumes that they are configured like this one.
func (e *examination) connections() {
	nodes := max(e.Nodes, 1)
	for _, d := range e.Databases {
		if needed := nodes * d.PerNode; needed > d.Available {
			e.find("connections", Warning,
				"Raise max_connections, and the pool size of a pooler; or lower the tenants' accountSystem.connections.",
				"Under load, payhub opens up to %d connections to PostgreSQL at %s (%d for each node), which accepts %d.",
				needed, d.Address, d.PerNode, d.Available)
		}
	}
}

// These are how long a change of the schema may take before it is reported.
const (
	maxMigrationTime = 30 * time.Second
	maxIndexingTime  = 15 * time.Minute
)

// SchemaWork reports a migration or an index of the operations store that is stalled. A zero time means that none is under way.
func SchemaWork(now, migratingSince, indexingSince time.Time) (findings []Finding) {
	const fix = "If pg_stat_activity shows an older transaction, such as that of pg_dump, wait for it or end it. payhub then continues."
	report := func(since time.Time, limit time.Duration, level, problem string) {
		if took := now.Sub(since); !since.IsZero() && took > limit {
			findings = append(findings, Finding{Check: "migration", Level: level, Problem: fmt.Sprintf(problem, took.Round(time.Second)), Fix: fix})
		}
	}
	report(migratingSince, maxMigrationTime, Error, "The operations store's migration has taken %s, and this node's lists fail until it ends.")
	report(indexingSince, maxIndexingTime, Warning, "The operations store's new indexes have taken %s, and some lists are slow without them.")
	return findings
}

// Standby reports why the operations store's standby cannot serve lists, unless that is nil.
func Standby(cause error) []Finding {
	if cause == nil {
		return nil
	}
	return []Finding{{
		Check: "standby", Level: Warning, Problem: fmt.Sprintf("Lists read the primary, because operations.standby cannot be used: %v.", cause),
		Fix: "Check that it streams from the primary, and that its address has the database and search_path of operations.store.",
	}}
}
