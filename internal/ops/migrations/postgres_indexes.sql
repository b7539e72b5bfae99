-- A node runs these statements in order, after the migrations; see indexes.go. A changed index needs a new name.

-- Open money comes first, because payments read it.
CREATE INDEX payments_debts ON payments (started_at) WHERE debts LIKE '[%';
CREATE INDEX payments_suspended ON payments (started_at) WHERE suspended > 0;
CREATE INDEX payments_owed ON payments (started_at) WHERE owed > 0;

-- The rows that migrate_rows.go completes.
CREATE INDEX payments_access_outdated ON payments (started_at) WHERE CASE WHEN failure_state = state THEN 0
    WHEN state <> 'COMMITTED' OR facts LIKE '{"$payment":%' OR facts LIKE '%"createdBy":%' THEN 1 ELSE 0 END = 1;
CREATE INDEX payments_unnamed ON payments (started_at) WHERE CASE WHEN named_at = changed_at THEN 0 ELSE 1 END = 1;
CREATE INDEX payments_money_backfill ON payments (started_at) WHERE money_at <> changed_at
    AND (reason LIKE '%is in the suspense account%' OR reason LIKE '%is owed as a receivable%');

-- The ranges of walks; see walks.go. They replace the indexes of the prefixes alone, and also serve an earlier release's lookups.
CREATE INDEX payments_tenant_started ON payments (substr(tenant, 1, 64), kind, started_at, instance_key);
CREATE INDEX payments_payee_tenant_started ON payments (substr(payee_tenant, 1, 64), kind, started_at, instance_key);
CREATE INDEX payments_currency_started ON payments (substr(currency, 1, 64), kind, started_at, instance_key);
CREATE INDEX payments_creator_started ON payments (substr(created_by, 1, 64), kind, started_at, instance_key);
DROP INDEX payments_tenant;
DROP INDEX payments_payee_tenant;
DROP INDEX payments_currency;
CREATE INDEX payment_names_listed ON payment_names (substr(name, 1, 64), listed_at, instance_key) WHERE listed_at IS NOT NULL;
CREATE INDEX instances_owner ON instances (substr(owner, 1, 64), started_at, key);
CREATE INDEX decision_instances_owner ON decision_instances (substr(owner, 1, 64), evaluated_at, key);
CREATE INDEX user_tasks_owner ON user_tasks (substr(owner, 1, 64), ended_at, key);

-- A payment that succeeds at its own tenants has no entry in these; see selectivity.go.
CREATE INDEX payments_tenant_failed ON payments (substr(tenant, 1, 64), kind, started_at, instance_key)
    WHERE state || '' IN ('ABORTED', 'REJECTED');
CREATE INDEX payments_payee_tenant_failed ON payments (substr(payee_tenant, 1, 64), kind, started_at, instance_key)
    WHERE state || '' IN ('ABORTED', 'REJECTED');
CREATE INDEX payments_payer_fsp ON payments (substr(payer_fsp, 1, 64), kind, started_at, instance_key) WHERE payer_fsp <> tenant;
CREATE INDEX payments_payee_fsp ON payments (substr(payee_fsp, 1, 64), kind, started_at, instance_key) WHERE payee_fsp <> payee_tenant;

-- The parts of lists; see parts.go. An instance gets its entries once, when it ends.
CREATE INDEX instances_definition ON instances (definition_key, key) WHERE state <> 0;
CREATE INDEX instances_definition_started ON instances (definition_key, started_at, key) WHERE state <> 0;
CREATE INDEX instances_terminated_key ON instances (key) WHERE state = 2;
CREATE INDEX instances_parent_element ON instances (parent_element_key, key) WHERE parent_element_key > 0;

CREATE INDEX decision_instances_decision_key ON decision_instances (decision_key, key);
CREATE INDEX decision_instances_decision_evaluation ON decision_instances (decision_key, evaluation_key, key);
CREATE INDEX decision_instances_type ON decision_instances (decision_type, key);
CREATE INDEX decision_instances_definition ON decision_instances (definition_key, key);
CREATE INDEX decision_instances_instance_key ON decision_instances (instance_key, key);
CREATE INDEX decision_instances_element ON decision_instances (element_key, key);
CREATE INDEX decision_instances_failed ON decision_instances (key) WHERE failure <> '';
CREATE INDEX decision_instances_failure ON decision_instances (substr(failure, 1, 512), key) WHERE failure <> '';

CREATE INDEX user_tasks_origin ON user_tasks (substr((definition_key || ' ' || element_id), 1, 512), key);
CREATE INDEX user_tasks_assignee ON user_tasks (substr(assignee, 1, 512), key);
CREATE INDEX user_tasks_assignee_ended ON user_tasks (substr(assignee, 1, 512), ended_at, key);
CREATE INDEX user_tasks_priority ON user_tasks (priority, key);
CREATE INDEX user_tasks_due ON user_tasks (due_at, key);
CREATE INDEX user_tasks_follow_up ON user_tasks (follow_up_at, key);
CREATE INDEX user_tasks_created ON user_tasks (created_at, key);
CREATE INDEX user_tasks_element ON user_tasks (element_key, key);

-- The topics of a block share one entry of this index, where the primary key had one for each.
CREATE INDEX event_topics_by_block ON event_topics (partition, position);
ALTER TABLE event_topics DROP CONSTRAINT event_topics_pkey;

-- These served only the orders of a list that no screen has. After a rollback, the earlier release builds them again.
DROP INDEX payments_ended;
DROP INDEX payments_transaction;
DROP INDEX payments_payer;
DROP INDEX payments_payee;
