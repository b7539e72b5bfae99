-- +goose Up
-- The store has all that a partition had committed at seen_at. The row of partition 0 only says that a node was running.
CREATE TABLE heartbeats (partition INTEGER PRIMARY KEY, seen_at BIGINT NOT NULL);

-- +goose Down
DROP TABLE heartbeats;
