-- +goose Up
ALTER TABLE definitions ADD COLUMN may_be_strict INTEGER NOT NULL DEFAULT 0;

-- +goose Down
ALTER TABLE definitions DROP COLUMN may_be_strict;
