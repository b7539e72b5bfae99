-- The earliest and the latest time of each span of operations; see spans.go.
-- +goose Up
CREATE TABLE operation_spans (
    span     INTEGER NOT NULL PRIMARY KEY,
    first_at INTEGER NOT NULL,
    last_at  INTEGER NOT NULL
);
CREATE INDEX operation_spans_by_time ON operation_spans (last_at);

-- +goose Down
DROP TABLE operation_spans;
