-- +goose Up
ALTER TABLE payments ADD COLUMN named_at INTEGER NOT NULL DEFAULT 0;
CREATE INDEX payments_unnamed ON payments (started_at) WHERE CASE WHEN named_at = changed_at THEN 0 ELSE 1 END = 1;
CREATE INDEX payments_ended ON payments (kind, ended_at);

-- The rates of the last two hours, by the tenants that see their payments; see tenant_rates.go.
CREATE TABLE tenant_rates (
	minute       INTEGER NOT NULL,
	partition    INTEGER NOT NULL,
	tenant       TEXT NOT NULL,
	payee_tenant TEXT NOT NULL,
	measure      TEXT NOT NULL,
	count        INTEGER NOT NULL,
	PRIMARY KEY (minute, partition, tenant, payee_tenant, measure)
) WITHOUT ROWID;

-- +goose Down
DROP TABLE tenant_rates;
DROP INDEX payments_ended;
DROP INDEX payments_unnamed;
ALTER TABLE payments DROP COLUMN named_at;
