-- +goose Up
CREATE INDEX payments_receivables ON payments (started_at) WHERE reason LIKE '%is owed as a receivable%';

-- +goose Down
DROP INDEX payments_receivables;
