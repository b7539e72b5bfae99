-- +goose Up
-- A deleted definition stays, because the histories of its instances are drawn on its model.
ALTER TABLE definitions ADD COLUMN deleted_at BIGINT NOT NULL DEFAULT 0;

CREATE TABLE decision_requirements (
	key           BIGINT PRIMARY KEY,
	id            TEXT COLLATE "C" NOT NULL,
	name          TEXT COLLATE "C" NOT NULL,
	version       BIGINT NOT NULL,
	resource_name TEXT COLLATE "C" NOT NULL,
	xml           TEXT COLLATE "C" NOT NULL,
	deleted_at    BIGINT NOT NULL DEFAULT 0
);

CREATE TABLE decisions (
	key              BIGINT PRIMARY KEY,
	id               TEXT COLLATE "C" NOT NULL,
	name             TEXT COLLATE "C" NOT NULL,
	version          BIGINT NOT NULL,
	requirements_key BIGINT NOT NULL,
	requirements_id  TEXT COLLATE "C" NOT NULL,
	deleted_at       BIGINT NOT NULL DEFAULT 0
);

-- One row per decision of an evaluation. key only orders pages; instance_key is 0 for an evaluation by a client.
CREATE TABLE decision_instances (
	key              BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	evaluation_key   BIGINT NOT NULL,
	id               TEXT COLLATE "C" NOT NULL UNIQUE,
	decision_key     BIGINT NOT NULL,
	decision_id      TEXT COLLATE "C" NOT NULL,
	decision_name    TEXT COLLATE "C" NOT NULL,
	decision_version BIGINT NOT NULL,
	decision_type    TEXT COLLATE "C" NOT NULL,
	definition_key   BIGINT NOT NULL,
	instance_key     BIGINT NOT NULL,
	element_key      BIGINT NOT NULL,
	evaluated_at     BIGINT NOT NULL,
	failure          TEXT COLLATE "C" NOT NULL,
	result           TEXT COLLATE "C" NOT NULL,
	trace            TEXT COLLATE "C" NOT NULL
);
CREATE INDEX decision_instances_evaluation ON decision_instances (evaluation_key, key);
CREATE INDEX decision_instances_instance ON decision_instances (instance_key, evaluated_at);

-- +goose Down
DROP TABLE decision_instances;
DROP TABLE decisions;
DROP TABLE decision_requirements;
ALTER TABLE definitions DROP COLUMN deleted_at;
