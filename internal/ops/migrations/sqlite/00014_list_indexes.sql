-- +goose Up
-- Indexes for the filters of the payment list; see selectivity.go. They hold prefixes, because PostgreSQL limits the size of an entry.
CREATE INDEX payments_tenant ON payments (substr(tenant, 1, 64));
CREATE INDEX payments_payee_tenant ON payments (substr(payee_tenant, 1, 64));
CREATE INDEX payments_currency ON payments (substr(currency, 1, 64));
CREATE INDEX payments_failed ON payments (kind, started_at) WHERE code <> '' OR reason <> '';
UPDATE payments SET amount_sorted = '' WHERE length(amount_sorted) > 255;
CREATE INDEX payments_amount ON payments (kind, amount_sorted, instance_key);
CREATE INDEX instances_terminated ON instances (started_at) WHERE state = 2;

-- Without statistics SQLite assumes that an equality leaves ten rows, and so reads every payment through (kind, started_at). These fixed
-- figures describe a large store: the number of entries, then the entries per value of the first column, of the first two, and so on.
ANALYZE sqlite_schema;
INSERT INTO sqlite_stat1 VALUES
	('payments', 'payments_started', '1000000 1000000 1'),
	('payments', 'payments_amount', '1000000 1000000 500000 1'), -- for sorting only
	('payments', 'payments_state', '1000000 1000000 1000 1'),
	('payments', 'payments_failed', '10000 10000 1'),
	('instances', 'instances_started', '1000000 1'),
	('instances', 'instances_active', '1000 1 1'),
	('instances', 'instances_terminated', '1000 1');
ANALYZE sqlite_schema;

-- +goose Down
DELETE FROM sqlite_stat1;
DROP INDEX instances_terminated;
DROP INDEX payments_amount;
DROP INDEX payments_failed;
DROP INDEX payments_currency;
DROP INDEX payments_payee_tenant;
DROP INDEX payments_tenant;
