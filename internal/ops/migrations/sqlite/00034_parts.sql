-- +goose Up
-- A payment that succeeds at its own tenants has no entry in these; see selectivity.go.
CREATE INDEX payments_tenant_failed ON payments (substr(tenant, 1, 64), kind, started_at) WHERE state || '' IN ('ABORTED', 'REJECTED');
CREATE INDEX payments_payee_tenant_failed ON payments (substr(payee_tenant, 1, 64), kind, started_at) WHERE state || '' IN ('ABORTED', 'REJECTED');
CREATE INDEX payments_payer_fsp ON payments (substr(payer_fsp, 1, 64), kind, started_at) WHERE payer_fsp <> tenant;
CREATE INDEX payments_payee_fsp ON payments (substr(payee_fsp, 1, 64), kind, started_at) WHERE payee_fsp <> payee_tenant;

-- The parts of lists; see parts.go. A payment and its instance get their entries once, when they end.
CREATE INDEX payments_transaction ON payments (kind, substr(transaction_id, 1, 512)) WHERE ended_at > 0;
CREATE INDEX payments_payer ON payments (kind, substr(payer, 1, 512)) WHERE ended_at > 0;
CREATE INDEX payments_payee ON payments (kind, substr(payee, 1, 512)) WHERE ended_at > 0;
CREATE INDEX instances_definition ON instances (definition_key) WHERE state <> 0;
CREATE INDEX instances_definition_started ON instances (definition_key, started_at) WHERE state <> 0;
CREATE INDEX instances_terminated_key ON instances (key) WHERE state = 2;
CREATE INDEX instances_parent_element ON instances (parent_element_key) WHERE parent_element_key > 0;

CREATE INDEX decision_instances_decision_key ON decision_instances (decision_key);
CREATE INDEX decision_instances_decision_evaluation ON decision_instances (decision_key, evaluation_key);
CREATE INDEX decision_instances_type ON decision_instances (decision_type);
CREATE INDEX decision_instances_definition ON decision_instances (definition_key);
CREATE INDEX decision_instances_instance_key ON decision_instances (instance_key);
CREATE INDEX decision_instances_element ON decision_instances (element_key);
CREATE INDEX decision_instances_failed ON decision_instances (key) WHERE failure <> '';
CREATE INDEX decision_instances_failure ON decision_instances (substr(failure, 1, 512)) WHERE failure <> '';

CREATE INDEX user_tasks_origin ON user_tasks (substr((definition_key || ' ' || element_id), 1, 512));
CREATE INDEX user_tasks_assignee ON user_tasks (substr(assignee, 1, 512));
CREATE INDEX user_tasks_assignee_ended ON user_tasks (substr(assignee, 1, 512), ended_at);
CREATE INDEX user_tasks_priority ON user_tasks (priority);
CREATE INDEX user_tasks_due ON user_tasks (due_at);
CREATE INDEX user_tasks_follow_up ON user_tasks (follow_up_at);
CREATE INDEX user_tasks_created ON user_tasks (created_at);
CREATE INDEX user_tasks_element ON user_tasks (element_key);

-- SQLite sorts all payments of a kind, unless the index of the order begins with the kind.
CREATE INDEX payments_changed_sorted ON payments (kind, changed_at);
CREATE INDEX payments_currency_sorted ON payments (kind, substr(currency, 1, 64), started_at);

-- 00014_list_indexes.sql explains the figures.
INSERT INTO sqlite_stat1 VALUES
	('payments', 'payments_tenant_failed', '10000 100 100 1'),
	('payments', 'payments_payee_tenant_failed', '10000 100 100 1'),
	('payments', 'payments_payer_fsp', '1000000 10000 10000 1'),
	('payments', 'payments_payee_fsp', '1000000 10000 10000 1'),
	('payments', 'payments_transaction', '1000000 1000000 1'),
	('payments', 'payments_payer', '1000000 1000000 10'),
	('payments', 'payments_payee', '1000000 1000000 10'),
	('payments', 'payments_currency_sorted', '1000000 1000000 500000 1'),
	('payments', 'payments_changed_sorted', '1000000 1000000 1'),
	('instances', 'instances_definition', '1000000 10000'),
	('instances', 'instances_definition_started', '1000000 10000 1'),
	('instances', 'instances_terminated_key', '1000 1'),
	('decision_instances', 'decision_instances_failed', '1000 1'),
	('user_tasks', 'user_tasks_open', '1000 1');
ANALYZE sqlite_schema;

-- +goose Down
DELETE FROM sqlite_stat1 WHERE idx = 'user_tasks_open';
DROP INDEX payments_changed_sorted;
DROP INDEX payments_currency_sorted;
DROP INDEX user_tasks_element;
DROP INDEX user_tasks_created;
DROP INDEX user_tasks_follow_up;
DROP INDEX user_tasks_due;
DROP INDEX user_tasks_priority;
DROP INDEX user_tasks_assignee_ended;
DROP INDEX user_tasks_assignee;
DROP INDEX user_tasks_origin;
DROP INDEX decision_instances_failure;
DROP INDEX decision_instances_failed;
DROP INDEX decision_instances_element;
DROP INDEX decision_instances_instance_key;
DROP INDEX decision_instances_definition;
DROP INDEX decision_instances_type;
DROP INDEX decision_instances_decision_evaluation;
DROP INDEX decision_instances_decision_key;
DROP INDEX instances_parent_element;
DROP INDEX instances_terminated_key;
DROP INDEX instances_definition_started;
DROP INDEX instances_definition;
DROP INDEX payments_payee;
DROP INDEX payments_payer;
DROP INDEX payments_transaction;
DROP INDEX payments_payee_fsp;
DROP INDEX payments_payer_fsp;
DROP INDEX payments_payee_tenant_failed;
DROP INDEX payments_tenant_failed;
