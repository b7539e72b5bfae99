-- +goose Up
-- One row per action of an operator. record holds the variables that it is made of, JSON of flows/contract.
CREATE TABLE actions (
	instance_key INTEGER PRIMARY KEY,
	id           TEXT    NOT NULL,
	kind         TEXT    NOT NULL,
	operator     TEXT    NOT NULL,
	state        TEXT    NOT NULL,
	started_at   INTEGER NOT NULL,
	changed_at   INTEGER NOT NULL,
	ended        INTEGER NOT NULL, -- 1 when its instance has ended
	record       TEXT    NOT NULL
) STRICT;
CREATE INDEX actions_started ON actions (started_at);
CREATE INDEX actions_changed ON actions (changed_at);

-- What actions were done to: transaction ids, and keys of instances and incidents.
CREATE TABLE action_targets (
	name         TEXT    NOT NULL,
	instance_key INTEGER NOT NULL,
	PRIMARY KEY (name, instance_key)
) STRICT, WITHOUT ROWID;
CREATE INDEX action_targets_instance ON action_targets (instance_key);

-- What has changed lately.
CREATE INDEX payments_changed ON payments (changed_at);
CREATE INDEX incidents_resolved ON incidents (resolved_at) WHERE resolved_at > 0;

-- +goose Down
DROP INDEX incidents_resolved;
DROP INDEX payments_changed;
DROP TABLE action_targets;
DROP TABLE actions;
