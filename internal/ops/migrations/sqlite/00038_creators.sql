-- +goose Up
-- Whoever stops a leaked key needs its payments, however old. 00014_list_indexes.sql explains the figures.
CREATE INDEX payments_creator_started ON payments (substr(created_by, 1, 64), kind, started_at);
INSERT INTO sqlite_stat1 VALUES ('payments', 'payments_creator_started', '1000000 10000 10000 1');
ANALYZE sqlite_schema;

-- +goose Down
DROP INDEX payments_creator_started;
