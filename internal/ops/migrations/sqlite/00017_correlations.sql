-- +goose Up
-- One row per message that reached or started an instance. key only orders pages; element_key is 0 for a start event.
CREATE TABLE correlations (
	key              INTEGER PRIMARY KEY,
	subscription_key INTEGER NOT NULL,
	message_key      INTEGER NOT NULL,
	instance_key     INTEGER NOT NULL,
	element_key      INTEGER NOT NULL,
	process_id       TEXT NOT NULL,
	element_id       TEXT NOT NULL,
	name             TEXT NOT NULL,
	correlation_key  TEXT NOT NULL,
	correlated_at    INTEGER NOT NULL
) STRICT;
CREATE INDEX correlations_instance ON correlations (instance_key);

-- +goose Down
DROP TABLE correlations;
