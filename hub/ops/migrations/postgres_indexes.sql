-- A node runs these statements in order, after the migrations; see indexes.go. A changed index needs a new name.

-- Open money comes first, because payments read it.
CREATE INDEX payments_debts ON payments (started_at) WHERE debts LIKE '[%';
CREATE INDEX payments_money_backfill ON payments (started_at) WHERE money_at <> changed_at
    AND (reason LIKE '%is in the suspense account%' OR reason LIKE '%is owed as a receivable%');
CREATE INDEX payments_suspended ON payments (started_at) WHERE suspended > 0;
CREATE INDEX payments_owed ON payments (started_at) WHERE owed > 0;

-- The ranges of walks; see walks.go. They replace the indexes of the prefixes alone, and also serve an earlier release's lookups.
CREATE INDEX payments_tenant_started ON payments (substr(tenant, 1, 64), kind, started_at, instance_key);
CREATE INDEX payments_payee_tenant_started ON payments (substr(payee_tenant, 1, 64), kind, started_at, instance_key);
CREATE INDEX payments_currency_started ON payments (substr(currency, 1, 64), kind, started_at, instance_key);
DROP INDEX payments_tenant;
DROP INDEX payments_payee_tenant;
DROP INDEX payments_currency;
CREATE INDEX payments_unnamed ON payments (started_at) WHERE CASE WHEN named_at = changed_at THEN 0 ELSE 1 END = 1;
CREATE INDEX payment_names_listed ON payment_names (substr(name, 1, 64), listed_at, instance_key) WHERE listed_at IS NOT NULL;
CREATE INDEX instances_owner ON instances (substr(owner, 1, 64), started_at, key);
CREATE INDEX decision_instances_owner ON decision_instances (substr(owner, 1, 64), evaluated_at, key);
CREATE INDEX user_tasks_owner ON user_tasks (substr(owner, 1, 64), ended_at, key);
CREATE INDEX payments_ended ON payments (kind, ended_at, instance_key);
