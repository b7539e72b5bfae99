-- +goose Up
-- One row per action of an operator. record holds the variables that it is made of, JSON of flows/contract.
CREATE TABLE actions (
	instance_key BIGINT           PRIMARY KEY,
	id           TEXT COLLATE "C" NOT NULL,
	kind         TEXT COLLATE "C" NOT NULL,
	operator     TEXT COLLATE "C" NOT NULL,
	state        TEXT COLLATE "C" NOT NULL,
	started_at   BIGINT           NOT NULL,
	changed_at   BIGINT           NOT NULL,
	ended        BIGINT           NOT NULL, -- 1 when its instance has ended
	record       TEXT COLLATE "C" NOT NULL
);
CREATE INDEX actions_started ON actions (started_at);
CREATE INDEX actions_changed ON actions (changed_at);

-- What actions were done to: transaction ids, and keys of instances and incidents.
CREATE TABLE action_targets (
	name         TEXT COLLATE "C" NOT NULL,
	instance_key BIGINT           NOT NULL,
	PRIMARY KEY (name, instance_key)
);
CREATE INDEX action_targets_instance ON action_targets (instance_key);

-- What has changed lately.
CREATE INDEX payments_changed ON payments (changed_at);
CREATE INDEX incidents_resolved ON incidents (resolved_at) WHERE resolved_at > 0;

-- +goose Down
DROP INDEX incidents_resolved;
DROP INDEX payments_changed;
DROP TABLE action_targets;
DROP TABLE actions;
