-- +goose Up
-- How far a store that is filled from Kafka has come: the number of the last item in the chain of each of the engine's partitions,
-- and where to go on reading in each partition of a topic.
CREATE TABLE chains (
	partition BIGINT PRIMARY KEY,
	sequence  BIGINT NOT NULL
);
CREATE TABLE topics (
	topic     TEXT COLLATE "C" NOT NULL,
	partition BIGINT           NOT NULL,
	next      BIGINT           NOT NULL,
	PRIMARY KEY (topic, partition)
);

-- +goose Down
DROP TABLE topics;
DROP TABLE chains;
