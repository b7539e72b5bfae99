-- The earliest and the latest time of each span of operations; see spans.go.
-- +goose Up
SET LOCAL idle_in_transaction_session_timeout = '10s';
CREATE TABLE IF NOT EXISTS operation_spans (
    span     bigint NOT NULL PRIMARY KEY,
    first_at bigint NOT NULL,
    last_at  bigint NOT NULL
);
CREATE INDEX IF NOT EXISTS operation_spans_by_time ON operation_spans (last_at);

-- +goose Down
DROP TABLE operation_spans;
