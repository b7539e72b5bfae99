-- +goose Up
-- Native user tasks, open and ended. Candidates and headers are JSON; a time or form key of 0 means none.
CREATE TABLE user_tasks (
	key              INTEGER PRIMARY KEY,
	instance_key     INTEGER NOT NULL,
	element_key      INTEGER NOT NULL,
	definition_key   INTEGER NOT NULL,
	process_id       TEXT    NOT NULL,
	version          INTEGER NOT NULL,
	element_id       TEXT    NOT NULL,
	state            TEXT    NOT NULL,
	assignee         TEXT    NOT NULL,
	candidate_groups TEXT    NOT NULL,
	candidate_users  TEXT    NOT NULL,
	priority         INTEGER NOT NULL,
	due_at           INTEGER NOT NULL,
	follow_up_at     INTEGER NOT NULL,
	form_key         INTEGER NOT NULL,
	external_form    TEXT    NOT NULL,
	headers          TEXT    NOT NULL,
	created_at       INTEGER NOT NULL,
	ended_at         INTEGER NOT NULL
) STRICT;
CREATE INDEX user_tasks_instance ON user_tasks (instance_key);
CREATE INDEX user_tasks_state ON user_tasks (state, key);

-- The candidates again, one a row, for searches. kind is group or user.
CREATE TABLE user_task_candidates (
	task_key     INTEGER NOT NULL,
	instance_key INTEGER NOT NULL,
	kind         TEXT    NOT NULL,
	name         TEXT    NOT NULL
) STRICT;
CREATE INDEX user_task_candidates_instance ON user_task_candidates (instance_key, task_key);
CREATE INDEX user_task_candidates_name ON user_task_candidates (kind, name);

CREATE TABLE forms (
	key     INTEGER PRIMARY KEY,
	form_id TEXT    NOT NULL,
	version INTEGER NOT NULL,
	content TEXT    NOT NULL
) STRICT;

-- Both are empty for the job of an element.
ALTER TABLE jobs ADD COLUMN kind TEXT NOT NULL DEFAULT '';
ALTER TABLE jobs ADD COLUMN listener_event TEXT NOT NULL DEFAULT '';

-- +goose Down
ALTER TABLE jobs DROP COLUMN listener_event;
ALTER TABLE jobs DROP COLUMN kind;
DROP TABLE forms;
DROP TABLE user_task_candidates;
DROP TABLE user_tasks;
