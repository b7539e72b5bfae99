-- +goose Up
-- The event feed. A block has the position and the timestamp of its last event.
CREATE TABLE event_blocks (
	partition INTEGER NOT NULL,
	position  INTEGER NOT NULL,
	timestamp INTEGER NOT NULL,
	events    BLOB NOT NULL,
	PRIMARY KEY (partition, position)
) STRICT;
CREATE INDEX event_blocks_by_time ON event_blocks (partition, timestamp, position);

-- through is the last record whose events were written. gap is a position before which some are missing.
CREATE TABLE event_partitions (
	partition         INTEGER PRIMARY KEY,
	through           INTEGER NOT NULL,
	gap               INTEGER NOT NULL DEFAULT 0,
	deleted_position  INTEGER NOT NULL DEFAULT 0,
	deleted_timestamp INTEGER NOT NULL DEFAULT 0
) STRICT;

CREATE TABLE webhook_changes (
	register  INTEGER NOT NULL,
	sequence  INTEGER NOT NULL,
	timestamp INTEGER NOT NULL,
	entry     TEXT NOT NULL,
	PRIMARY KEY (register, sequence)
) STRICT;

CREATE TABLE webhook_cursors (
	webhook TEXT PRIMARY KEY,
	tenant  TEXT NOT NULL,
	next    TEXT NOT NULL
) STRICT;

CREATE TABLE webhook_deliveries (
	webhook  TEXT NOT NULL,
	event_id TEXT NOT NULL,
	event_at INTEGER NOT NULL,
	state    TEXT NOT NULL,
	failures INTEGER NOT NULL,
	due_at   INTEGER NOT NULL,
	attempts TEXT NOT NULL,
	event    TEXT NOT NULL,
	PRIMARY KEY (webhook, event_id)
) STRICT;
CREATE INDEX webhook_deliveries_by_state ON webhook_deliveries (webhook, state, due_at, failures);
CREATE INDEX webhook_deliveries_by_time ON webhook_deliveries (webhook, event_at, event_id);

-- +goose Down
DROP TABLE webhook_deliveries;
DROP TABLE webhook_cursors;
DROP TABLE webhook_changes;
DROP TABLE event_partitions;
DROP TABLE event_blocks;
