-- +goose Up
-- The rows that migrate_rows.go completes.
CREATE INDEX payments_access_outdated ON payments (started_at) WHERE CASE WHEN failure_state = state THEN 0
    WHEN state <> 'COMMITTED' OR facts LIKE '{"$payment":%' OR facts LIKE '%"createdBy":%' THEN 1 ELSE 0 END = 1;

-- +goose Down
DROP INDEX payments_access_outdated;
