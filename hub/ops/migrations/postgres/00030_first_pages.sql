-- +goose NO TRANSACTION
-- +goose Up
-- In one transaction, the lock of ALTER TABLE would stop readers until the indexes are built. No row is rewritten.
ALTER TABLE payments ADD COLUMN IF NOT EXISTS named_at BIGINT NOT NULL DEFAULT 0;

-- +goose StatementBegin
SET LOCAL statement_timeout = '6h';
CREATE INDEX IF NOT EXISTS payments_unnamed ON payments (started_at) WHERE CASE WHEN named_at = changed_at THEN 0 ELSE 1 END = 1;
CREATE INDEX IF NOT EXISTS payments_ended ON payments (kind, ended_at, instance_key);
-- +goose StatementEnd

-- A sample is dominated by the few frequent names, so ANALYZE would take every name for frequent.
ALTER TABLE payment_names ALTER COLUMN name SET (n_distinct = -0.4);

-- The rates of the last two hours, by the tenants that see their payments; see tenant_rates.go.
CREATE TABLE IF NOT EXISTS tenant_rates (
	minute       BIGINT NOT NULL,
	partition    BIGINT NOT NULL,
	tenant       TEXT COLLATE "C" NOT NULL,
	payee_tenant TEXT COLLATE "C" NOT NULL,
	measure      TEXT COLLATE "C" NOT NULL,
	count        BIGINT NOT NULL,
	PRIMARY KEY (minute, partition, tenant, payee_tenant, measure)
);

-- +goose Down
DROP TABLE tenant_rates;
ALTER TABLE payment_names ALTER COLUMN name RESET (n_distinct);
DROP INDEX payments_ended;
DROP INDEX payments_unnamed;
ALTER TABLE payments DROP COLUMN named_at;
