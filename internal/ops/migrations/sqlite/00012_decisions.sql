-- +goose Up
-- A deleted definition stays, because the histories of its instances are drawn on its model.
ALTER TABLE definitions ADD COLUMN deleted_at INTEGER NOT NULL DEFAULT 0;

CREATE TABLE decision_requirements (
	key           INTEGER PRIMARY KEY,
	id            TEXT NOT NULL,
	name          TEXT NOT NULL,
	version       INTEGER NOT NULL,
	resource_name TEXT NOT NULL,
	xml           TEXT NOT NULL,
	deleted_at    INTEGER NOT NULL DEFAULT 0
) STRICT;

CREATE TABLE decisions (
	key              INTEGER PRIMARY KEY,
	id               TEXT NOT NULL,
	name             TEXT NOT NULL,
	version          INTEGER NOT NULL,
	requirements_key INTEGER NOT NULL,
	requirements_id  TEXT NOT NULL,
	deleted_at       INTEGER NOT NULL DEFAULT 0
) STRICT;

-- One row per decision of an evaluation. key only orders pages; instance_key is 0 for an evaluation by a client.
CREATE TABLE decision_instances (
	key              INTEGER PRIMARY KEY,
	evaluation_key   INTEGER NOT NULL,
	id               TEXT NOT NULL UNIQUE,
	decision_key     INTEGER NOT NULL,
	decision_id      TEXT NOT NULL,
	decision_name    TEXT NOT NULL,
	decision_version INTEGER NOT NULL,
	decision_type    TEXT NOT NULL,
	definition_key   INTEGER NOT NULL,
	instance_key     INTEGER NOT NULL,
	element_key      INTEGER NOT NULL,
	evaluated_at     INTEGER NOT NULL,
	failure          TEXT NOT NULL,
	result           TEXT NOT NULL,
	trace            TEXT NOT NULL
) STRICT;
CREATE INDEX decision_instances_evaluation ON decision_instances (evaluation_key, key);
CREATE INDEX decision_instances_instance ON decision_instances (instance_key, evaluated_at);

-- +goose Down
DROP TABLE decision_instances;
DROP TABLE decisions;
DROP TABLE decision_requirements;
ALTER TABLE definitions DROP COLUMN deleted_at;
