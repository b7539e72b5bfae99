-- +goose Up
-- The console lists evaluations and ended tasks by time, and open tasks by the states that they are not in.
CREATE INDEX decision_instances_evaluated ON decision_instances (evaluated_at);
CREATE INDEX decision_instances_decision ON decision_instances (decision_key, evaluated_at);
CREATE INDEX user_tasks_ended ON user_tasks (ended_at);
CREATE INDEX user_tasks_open ON user_tasks (created_at) WHERE state NOT IN ('COMPLETED', 'CANCELED');

-- +goose Down
DROP INDEX user_tasks_open;
DROP INDEX user_tasks_ended;
DROP INDEX decision_instances_decision;
DROP INDEX decision_instances_evaluated;
