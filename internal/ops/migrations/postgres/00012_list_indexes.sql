-- +goose Up
-- Indexes for the filters of the payment list; see selectivity.go. They hold prefixes, because PostgreSQL limits the size of an entry.
CREATE INDEX payments_tenant ON payments (substr(tenant, 1, 64));
CREATE INDEX payments_payee_tenant ON payments (substr(payee_tenant, 1, 64));
CREATE INDEX payments_currency ON payments (substr(currency, 1, 64));
CREATE INDEX payments_failed ON payments (kind, started_at) WHERE code <> '' OR reason <> '';
UPDATE payments SET amount_sorted = '' WHERE length(amount_sorted) > 255;
CREATE INDEX payments_amount ON payments (kind, amount_sorted, instance_key);
CREATE INDEX instances_terminated ON instances (started_at) WHERE state = 2;

-- +goose Down
DROP INDEX instances_terminated;
DROP INDEX payments_amount;
DROP INDEX payments_failed;
DROP INDEX payments_currency;
DROP INDEX payments_payee_tenant;
DROP INDEX payments_tenant;
