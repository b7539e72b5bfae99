-- +goose NO TRANSACTION
-- +goose Up
-- One transaction that locked both tables could deadlock with an exporter.
-- No row is rewritten. An empty value means that an earlier release has written the row.
ALTER TABLE payments ADD COLUMN IF NOT EXISTS created_by TEXT NOT NULL DEFAULT '';
ALTER TABLE payments ADD COLUMN IF NOT EXISTS failure_source TEXT NOT NULL DEFAULT '';
ALTER TABLE payments ADD COLUMN IF NOT EXISTS failure_state TEXT NOT NULL DEFAULT '';
ALTER TABLE batches ADD COLUMN IF NOT EXISTS created_by TEXT NOT NULL DEFAULT '';

-- +goose Down
ALTER TABLE batches DROP COLUMN created_by;
ALTER TABLE payments DROP COLUMN failure_state;
ALTER TABLE payments DROP COLUMN failure_source;
ALTER TABLE payments DROP COLUMN created_by;
