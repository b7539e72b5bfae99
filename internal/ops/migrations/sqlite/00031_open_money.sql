-- +goose Up
ALTER TABLE payments ADD COLUMN suspended INTEGER NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN owed INTEGER NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN cleared INTEGER NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN cleared_of TEXT NOT NULL DEFAULT '';
ALTER TABLE payments ADD COLUMN money_at INTEGER NOT NULL DEFAULT 0;
ALTER TABLE payments ADD COLUMN debts TEXT NOT NULL DEFAULT '';
CREATE INDEX payments_debts ON payments (started_at) WHERE debts LIKE '[%';
CREATE INDEX payments_suspended ON payments (started_at) WHERE suspended > 0;
CREATE INDEX payments_owed ON payments (started_at) WHERE owed > 0;
CREATE INDEX payments_money_backfill ON payments (started_at) WHERE money_at <> changed_at
    AND (reason LIKE '%is in the suspense account%' OR reason LIKE '%is owed as a receivable%');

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
