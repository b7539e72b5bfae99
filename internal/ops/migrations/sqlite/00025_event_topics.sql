-- +goose Up
-- The topics of each block of events: hashes of its tenants and of their accounts. A block of an earlier release is not indexed.
CREATE TABLE event_topics (
	partition INTEGER NOT NULL,
	position  INTEGER NOT NULL,
	topic     INTEGER NOT NULL,
	PRIMARY KEY (partition, position, topic)
) STRICT, WITHOUT ROWID;
CREATE INDEX event_topics_by_topic ON event_topics (topic, partition, position);
ALTER TABLE event_blocks ADD COLUMN has_topics INTEGER NOT NULL DEFAULT 0;
CREATE INDEX event_blocks_unindexed ON event_blocks (partition, position) WHERE has_topics = 0;

-- A digest of the accounts that a delivery's event was rendered for.
ALTER TABLE webhook_deliveries ADD COLUMN scope TEXT NOT NULL DEFAULT '';

-- 1 once the retention has removed the description of the booked row.
ALTER TABLE bookings ADD COLUMN erased INTEGER NOT NULL DEFAULT 0;
CREATE INDEX bookings_with_text ON bookings (booked_at) WHERE erased = 0;

-- +goose Down
DROP INDEX bookings_with_text;
ALTER TABLE bookings DROP COLUMN erased;
ALTER TABLE webhook_deliveries DROP COLUMN scope;
DROP INDEX event_blocks_unindexed;
ALTER TABLE event_blocks DROP COLUMN has_topics;
DROP TABLE event_topics;
