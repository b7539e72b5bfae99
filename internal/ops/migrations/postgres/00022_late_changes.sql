-- +goose Up
SET LOCAL statement_timeout = '6h';
-- Every node polls for the few payments that changed after their end.
CREATE INDEX payments_late ON payments (changed_at) WHERE late <> '';

-- +goose Down
DROP INDEX payments_late;
