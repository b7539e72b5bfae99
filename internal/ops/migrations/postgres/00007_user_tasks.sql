-- +goose Up
-- Native user tasks, open and ended. Candidates and headers are JSON; a time or form key of 0 means none.
CREATE TABLE user_tasks (
	key              BIGINT           PRIMARY KEY,
	instance_key     BIGINT           NOT NULL,
	element_key      BIGINT           NOT NULL,
	definition_key   BIGINT           NOT NULL,
	process_id       TEXT COLLATE "C" NOT NULL,
	version          BIGINT           NOT NULL,
	element_id       TEXT COLLATE "C" NOT NULL,
	state            TEXT COLLATE "C" NOT NULL,
	assignee         TEXT COLLATE "C" NOT NULL,
	candidate_groups TEXT COLLATE "C" NOT NULL,
	candidate_users  TEXT COLLATE "C" NOT NULL,
	priority         BIGINT           NOT NULL,
	due_at           BIGINT           NOT NULL,
	follow_up_at     BIGINT           NOT NULL,
	form_key         BIGINT           NOT NULL,
	external_form    TEXT COLLATE "C" NOT NULL,
	headers          TEXT COLLATE "C" NOT NULL,
	created_at       BIGINT           NOT NULL,
	ended_at         BIGINT           NOT NULL
);
CREATE INDEX user_tasks_instance ON user_tasks (instance_key);
CREATE INDEX user_tasks_state ON user_tasks (state, key);

-- The candidates again, one a row, for searches. kind is group or user.
CREATE TABLE user_task_candidates (
	task_key     BIGINT           NOT NULL,
	instance_key BIGINT           NOT NULL,
	kind         TEXT COLLATE "C" NOT NULL,
	name         TEXT COLLATE "C" NOT NULL
);
CREATE INDEX user_task_candidates_instance ON user_task_candidates (instance_key, task_key);
CREATE INDEX user_task_candidates_name ON user_task_candidates (kind, name);

CREATE TABLE forms (
	key     BIGINT           PRIMARY KEY,
	form_id TEXT COLLATE "C" NOT NULL,
	version BIGINT           NOT NULL,
	content TEXT COLLATE "C" NOT NULL
);

-- Both are empty for the job of an element.
ALTER TABLE jobs ADD COLUMN kind TEXT COLLATE "C" NOT NULL DEFAULT '';
ALTER TABLE jobs ADD COLUMN listener_event TEXT COLLATE "C" NOT NULL DEFAULT '';

-- +goose Down
ALTER TABLE jobs DROP COLUMN listener_event;
ALTER TABLE jobs DROP COLUMN kind;
DROP TABLE forms;
DROP TABLE user_task_candidates;
DROP TABLE user_tasks;
