-- +goose NO TRANSACTION
-- +goose Up
-- In one transaction, the lock of ALTER TABLE would stop readers until the indexes are built.
ALTER TABLE payments ADD COLUMN IF NOT EXISTS suspended BIGINT NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN IF NOT EXISTS owed BIGINT NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN IF NOT EXISTS cleared BIGINT NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN IF NOT EXISTS cleared_of TEXT NOT NULL DEFAULT '';
ALTER TABLE payments ADD COLUMN IF NOT EXISTS money_at BIGINT NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN IF NOT EXISTS debts TEXT NOT NULL DEFAULT '';
-- +goose StatementBegin
SET LOCAL statement_timeout = '6h';
CREATE INDEX IF NOT EXISTS payments_debts ON payments (started_at) WHERE debts <> '';
CREATE INDEX IF NOT EXISTS payments_suspended ON payments (started_at) WHERE suspended > 0;
CREATE INDEX IF NOT EXISTS payments_owed ON payments (started_at) WHERE owed > 0;
CREATE INDEX IF NOT EXISTS payments_money_backfill ON payments (started_at) WHERE money_at <> changed_at
    AND (reason LIKE '%is in the suspense account%' OR reason LIKE '%is owed as a receivable%');
-- +goose StatementEnd

-- +goose Down
DROP INDEX payments_debts;
DROP INDEX payments_suspended;
DROP INDEX payments_owed;
DROP INDEX payments_money_backfill;
ALTER TABLE payments DROP COLUMN suspended;
ALTER TABLE payments DROP COLUMN owed;
ALTER TABLE payments DROP COLUMN cleared;
ALTER TABLE payments DROP COLUMN cleared_of;
ALTER TABLE payments DROP COLUMN money_at;
ALTER TABLE payments DROP COLUMN debts;
