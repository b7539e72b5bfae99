-- +goose Up
-- When a scheduled payment is due, or 0.
ALTER TABLE payments ADD COLUMN execute_at INTEGER NOT NULL DEFAULT 0;

-- The volumes by the tenants that see their payments; see tenant_volumes.go.
CREATE TABLE tenant_volumes (
	minute       INTEGER NOT NULL,
	partition    INTEGER NOT NULL,
	tenant       TEXT NOT NULL,
	payee_tenant TEXT NOT NULL,
	currency     TEXT NOT NULL,
	state        TEXT NOT NULL,
	part         INTEGER NOT NULL,
	value        INTEGER NOT NULL,
	PRIMARY KEY (minute, partition, tenant, payee_tenant, currency, state, part)
);
-- The first minute for which that table has every payment.
CREATE TABLE tenant_volumes_start (minute INTEGER PRIMARY KEY);
INSERT INTO tenant_volumes_start SELECT coalesce((max(changed_at) / 300000 + 1) * 5, 0) FROM payments;

CREATE INDEX payments_suspense ON payments (started_at) WHERE reason LIKE '%is in the suspense account%';
CREATE INDEX actions_id ON actions (substr(id, 1, 64));
CREATE INDEX actions_state ON actions (state, started_at);

-- +goose Down
ALTER TABLE payments DROP COLUMN execute_at;
DROP INDEX actions_state;
DROP INDEX actions_id;
DROP INDEX payments_suspense;
DROP TABLE tenant_volumes_start;
DROP TABLE tenant_volumes;
