-- +goose Up
-- The event feed. A block has the position and the timestamp of its last event.
CREATE TABLE event_blocks (
	partition INTEGER NOT NULL,
	position  BIGINT NOT NULL,
	timestamp BIGINT NOT NULL,
	events    BYTEA NOT NULL,
	PRIMARY KEY (partition, position)
);
CREATE INDEX event_blocks_by_time ON event_blocks (partition, timestamp, position);

-- through is the last record whose events were written. gap is a position before which some are missing.
CREATE TABLE event_partitions (
	partition         INTEGER PRIMARY KEY,
	through           BIGINT NOT NULL,
	gap               BIGINT NOT NULL DEFAULT 0,
	deleted_position  BIGINT NOT NULL DEFAULT 0,
	deleted_timestamp BIGINT NOT NULL DEFAULT 0
);

CREATE TABLE webhook_changes (
	register  BIGINT NOT NULL,
	sequence  INTEGER NOT NULL,
	timestamp BIGINT NOT NULL,
	entry     TEXT COLLATE "C" NOT NULL,
	PRIMARY KEY (register, sequence)
);

CREATE TABLE webhook_cursors (
	webhook TEXT COLLATE "C" PRIMARY KEY,
	tenant  TEXT COLLATE "C" NOT NULL,
	next    TEXT COLLATE "C" NOT NULL
);

CREATE TABLE webhook_deliveries (
	webhook  TEXT COLLATE "C" NOT NULL,
	event_id TEXT COLLATE "C" NOT NULL,
	event_at BIGINT NOT NULL,
	state    TEXT COLLATE "C" NOT NULL,
	failures INTEGER NOT NULL,
	due_at   BIGINT NOT NULL,
	attempts TEXT COLLATE "C" NOT NULL,
	event    TEXT COLLATE "C" NOT NULL,
	PRIMARY KEY (webhook, event_id)
);
CREATE INDEX webhook_deliveries_by_state ON webhook_deliveries (webhook, state, due_at, failures);
CREATE INDEX webhook_deliveries_by_time ON webhook_deliveries (webhook, event_at, event_id);

-- +goose Down
DROP TABLE webhook_deliveries;
DROP TABLE webhook_cursors;
DROP TABLE webhook_changes;
DROP TABLE event_partitions;
DROP TABLE event_blocks;
