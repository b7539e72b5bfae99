-- +goose Up
-- How far a store that is filled from Kafka has come: the number of the last item in the chain of each of the engine's partitions,
-- and where to go on reading in each partition of a topic.
CREATE TABLE chains (
	partition INTEGER PRIMARY KEY,
	sequence  INTEGER NOT NULL
) STRICT;
CREATE TABLE topics (
	topic     TEXT    NOT NULL,
	partition INTEGER NOT NULL,
	next      INTEGER NOT NULL,
	PRIMARY KEY (topic, partition)
) STRICT, WITHOUT ROWID;

-- +goose Down
DROP TABLE topics;
DROP TABLE chains;
