-- +goose NO TRANSACTION
-- +goose Up
-- One transaction that locked several tables could deadlock with an exporter. The indexes are in ../postgres_indexes.sql.
-- No row is rewritten. An empty owner is not known yet; see owners.go.
ALTER TABLE instances ADD COLUMN IF NOT EXISTS owner TEXT COLLATE "C" NOT NULL DEFAULT '';
ALTER TABLE decision_instances ADD COLUMN IF NOT EXISTS owner TEXT COLLATE "C" NOT NULL DEFAULT '';
ALTER TABLE user_tasks ADD COLUMN IF NOT EXISTS owner TEXT COLLATE "C" NOT NULL DEFAULT '';
-- The start of the payment, if the name is that of a customer; see customer_names.go.
ALTER TABLE payment_names ADD COLUMN IF NOT EXISTS listed_at BIGINT;

-- +goose Down
ALTER TABLE payment_names DROP COLUMN listed_at;
ALTER TABLE user_tasks DROP COLUMN owner;
ALTER TABLE decision_instances DROP COLUMN owner;
ALTER TABLE instances DROP COLUMN owner;
