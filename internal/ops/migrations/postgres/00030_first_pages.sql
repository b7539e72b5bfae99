-- +goose NO TRANSACTION
-- +goose Up
-- One transaction that locked both tables could deadlock with an exporter. No row is rewritten.
ALTER TABLE payments ADD COLUMN IF NOT EXISTS named_at BIGINT NOT NULL DEFAULT 0;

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
ALTER TABLE payments DROP COLUMN named_at;
