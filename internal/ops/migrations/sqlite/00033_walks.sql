-- +goose Up
-- An empty owner is not known yet; see owners.go.
ALTER TABLE instances ADD COLUMN owner TEXT NOT NULL DEFAULT '';
ALTER TABLE decision_instances ADD COLUMN owner TEXT NOT NULL DEFAULT '';
ALTER TABLE user_tasks ADD COLUMN owner TEXT NOT NULL DEFAULT '';
CREATE INDEX instances_owner ON instances (substr(owner, 1, 64), started_at);
CREATE INDEX decision_instances_owner ON decision_instances (substr(owner, 1, 64), evaluated_at);
CREATE INDEX user_tasks_owner ON user_tasks (substr(owner, 1, 64), ended_at);

-- The start of the payment, if the name is that of a customer; see customer_names.go.
ALTER TABLE payment_names ADD COLUMN listed_at INTEGER;
CREATE INDEX payment_names_listed ON payment_names (substr(name, 1, 64), listed_at, instance_key) WHERE listed_at IS NOT NULL;

-- These replace the indexes of the prefixes alone; see walks.go.
DROP INDEX payments_tenant;
DROP INDEX payments_payee_tenant;
DROP INDEX payments_currency;
CREATE INDEX payments_tenant_started ON payments (substr(tenant, 1, 64), kind, started_at);
CREATE INDEX payments_payee_tenant_started ON payments (substr(payee_tenant, 1, 64), kind, started_at);
CREATE INDEX payments_currency_started ON payments (substr(currency, 1, 64), kind, started_at);

-- SQLite takes an index without statistics for selective. Every list would read all payments of a kind through payments_ended, and
-- sort them. 00014_list_indexes.sql explains the figures.
INSERT INTO sqlite_stat1 VALUES
	('payments', 'payments_ended', '1000000 1000000 1'),
	('payments', 'payments_tenant_started', '1000000 10000 10000 1'),
	('payments', 'payments_payee_tenant_started', '1000000 10000 10000 1'),
	('payments', 'payments_currency_started', '1000000 10000 10000 1');
ANALYZE sqlite_schema;

-- +goose Down
DELETE FROM sqlite_stat1 WHERE idx = 'payments_ended';
DROP INDEX payments_currency_started;
DROP INDEX payments_payee_tenant_started;
DROP INDEX payments_tenant_started;
CREATE INDEX payments_tenant ON payments (substr(tenant, 1, 64));
CREATE INDEX payments_payee_tenant ON payments (substr(payee_tenant, 1, 64));
CREATE INDEX payments_currency ON payments (substr(currency, 1, 64));
DROP INDEX payment_names_listed;
ALTER TABLE payment_names DROP COLUMN listed_at;
DROP INDEX user_tasks_owner;
DROP INDEX decision_instances_owner;
DROP INDEX instances_owner;
ALTER TABLE user_tasks DROP COLUMN owner;
ALTER TABLE decision_instances DROP COLUMN owner;
ALTER TABLE instances DROP COLUMN owner;
