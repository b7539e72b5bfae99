-- +goose Up
-- One row per message that reached or started an instance. key only orders pages; element_key is 0 for a start event.
CREATE TABLE correlations (
	key              BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	subscription_key BIGINT NOT NULL,
	message_key      BIGINT NOT NULL,
	instance_key     BIGINT NOT NULL,
	element_key      BIGINT NOT NULL,
	process_id       TEXT COLLATE "C" NOT NULL,
	element_id       TEXT COLLATE "C" NOT NULL,
	name             TEXT COLLATE "C" NOT NULL,
	correlation_key  TEXT COLLATE "C" NOT NULL,
	correlated_at    BIGINT NOT NULL
);
CREATE INDEX correlations_instance ON correlations (instance_key);

-- +goose Down
DROP TABLE correlations;
