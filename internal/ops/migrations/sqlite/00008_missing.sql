-- +goose Up
-- How many items of the chain the store went on without, because they were not in the topics any more.
ALTER TABLE chains ADD COLUMN missing INTEGER NOT NULL DEFAULT 0;

-- +goose Down
ALTER TABLE chains DROP COLUMN missing;
