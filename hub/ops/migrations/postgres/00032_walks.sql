-- +goose NO TRANSACTION
-- +goose Up
-- In one transaction, the locks of ALTER TABLE and DROP INDEX would stop readers until the indexes are built.
-- No row is rewritten. An empty owner is not known yet; see owners.go.
ALTER TABLE instances ADD COLUMN IF NOT EXISTS owner TEXT COLLATE "C" NOT NULL DEFAULT '';
ALTER TABLE decision_instances ADD COLUMN IF NOT EXISTS owner TEXT COLLATE "C" NOT NULL DEFAULT '';
ALTER TABLE user_tasks ADD COLUMN IF NOT EXISTS owner TEXT COLLATE "C" NOT NULL DEFAULT '';
-- The start of the payment, if the name is that of a customer; see customer_names.go.
ALTER TABLE payment_names ADD COLUMN IF NOT EXISTS listed_at BIGINT;

-- Each table has a transaction of its own, because one that locked several could deadlock with an exporter.
-- +goose StatementBegin
SET LOCAL statement_timeout = '6h';
CREATE INDEX IF NOT EXISTS instances_owner ON instances (substr(owner, 1, 64), started_at, key);
-- +goose StatementEnd
-- +goose StatementBegin
SET LOCAL statement_timeout = '6h';
CREATE INDEX IF NOT EXISTS decision_instances_owner ON decision_instances (substr(owner, 1, 64), evaluated_at, key);
-- +goose StatementEnd
-- +goose StatementBegin
SET LOCAL statement_timeout = '6h';
CREATE INDEX IF NOT EXISTS user_tasks_owner ON user_tasks (substr(owner, 1, 64), ended_at, key);
-- +goose StatementEnd
-- +goose StatementBegin
SET LOCAL statement_timeout = '6h';
CREATE INDEX IF NOT EXISTS payment_names_listed ON payment_names (substr(name, 1, 64), listed_at, instance_key) WHERE listed_at IS NOT NULL;
-- +goose StatementEnd

-- These replace the indexes of the prefixes alone, and also serve an earlier release's lookups; see walks.go.
-- +goose StatementBegin
SET LOCAL statement_timeout = '6h';
CREATE INDEX IF NOT EXISTS payments_tenant_started ON payments (substr(tenant, 1, 64), kind, started_at, instance_key);
CREATE INDEX IF NOT EXISTS payments_payee_tenant_started ON payments (substr(payee_tenant, 1, 64), kind, started_at, instance_key);
CREATE INDEX IF NOT EXISTS payments_currency_started ON payments (substr(currency, 1, 64), kind, started_at, instance_key);
-- +goose StatementEnd
DROP INDEX IF EXISTS payments_tenant, payments_payee_tenant, payments_currency;

-- +goose Down
CREATE INDEX payments_tenant ON payments (substr(tenant, 1, 64));
CREATE INDEX payments_payee_tenant ON payments (substr(payee_tenant, 1, 64));
CREATE INDEX payments_currency ON payments (substr(currency, 1, 64));
DROP INDEX payments_tenant_started, payments_payee_tenant_started, payments_currency_started;
ALTER TABLE payment_names DROP COLUMN listed_at;
ALTER TABLE user_tasks DROP COLUMN owner;
ALTER TABLE decision_instances DROP COLUMN owner;
ALTER TABLE instances DROP COLUMN owner;
