-- +goose Up
-- written_at is when it was written, by the clock of the node that did; the difference to timestamp is how far behind it was.
ALTER TABLE positions ADD COLUMN written_at INTEGER NOT NULL DEFAULT 0;

-- What happened in an instance, one line per event; see history.go. last_key is the highest key that it is about.
CREATE TABLE histories (
	instance_key INTEGER PRIMARY KEY,
	last_key     INTEGER NOT NULL,
	events       TEXT    NOT NULL
) STRICT;
INSERT INTO histories SELECT key, key, steps FROM instances;

ALTER TABLE instances DROP COLUMN steps;
ALTER TABLE instances ADD COLUMN parent_element_key INTEGER NOT NULL DEFAULT 0;
ALTER TABLE instances ADD COLUMN business_id        TEXT    NOT NULL DEFAULT '';
ALTER TABLE instances ADD COLUMN tags               TEXT    NOT NULL DEFAULT ''; -- a JSON list, empty without any
DROP INDEX instances_active;
CREATE INDEX instances_active ON instances (started_at, definition_key) WHERE state = 0;
CREATE INDEX instances_process ON instances (process_id, started_at);
CREATE INDEX instances_ended ON instances (ended_at) WHERE ended_at > 0;
CREATE INDEX instances_parent ON instances (parent_key) WHERE parent_key > 0;
CREATE INDEX instances_business ON instances (business_id) WHERE business_id <> '';

-- One row per payment (kind TRANSFER) or request for one (REQUEST). facts holds what all else is made from, a JSON object.
CREATE TABLE payments (
	instance_key   INTEGER PRIMARY KEY,
	kind           TEXT    NOT NULL,
	transaction_id TEXT    NOT NULL,
	client_ref     TEXT    NOT NULL,
	correlation_id TEXT    NOT NULL,
	tenant         TEXT    NOT NULL,
	payee_tenant   TEXT    NOT NULL,
	payer          TEXT    NOT NULL, -- type:id
	payee          TEXT    NOT NULL,
	payer_fsp      TEXT    NOT NULL,
	payee_fsp      TEXT    NOT NULL,
	amount         TEXT    NOT NULL,
	amount_sorted  TEXT    NOT NULL, -- sorts as text the way amounts do
	currency       TEXT    NOT NULL,
	batch_id       TEXT    NOT NULL,
	state          TEXT    NOT NULL,
	reason         TEXT    NOT NULL,
	code           TEXT    NOT NULL,
	failures       INTEGER NOT NULL, -- failed attempts of workers
	started_at     INTEGER NOT NULL,
	changed_at     INTEGER NOT NULL,
	ended_at       INTEGER NOT NULL,
	facts          TEXT    NOT NULL
) STRICT;
INSERT INTO payments SELECT instance_key, 'TRANSFER', transaction_id, client_ref, '', tenant, payee_tenant, payer, payee, tenant, payee_tenant, amount,
	substr('00000000000000000000', instr(amount || '.', '.')) || CASE WHEN instr(amount, '.') > 0 THEN rtrim(rtrim(amount, '0'), '.') ELSE amount END,
	currency, '', state, reason, '', 0, started_at, changed_at, ended_at, facts FROM transfers;
CREATE INDEX payments_started ON payments (kind, started_at);
CREATE INDEX payments_state ON payments (kind, state, started_at);

-- Everything that a payment can be found by: its ids, its parties, references at ledgers and schemes, its amount.
CREATE TABLE payment_names (
	name         TEXT    NOT NULL,
	instance_key INTEGER NOT NULL,
	PRIMARY KEY (name, instance_key)
) STRICT, WITHOUT ROWID;
INSERT OR IGNORE INTO payment_names
	SELECT transaction_id, instance_key FROM transfers WHERE transaction_id <> ''
	UNION ALL SELECT client_ref, instance_key FROM transfers WHERE client_ref <> ''
	UNION ALL SELECT substr(payer, instr(payer, ':') + 1), instance_key FROM transfers WHERE payer <> ''
	UNION ALL SELECT substr(payee, instr(payee, ':') + 1), instance_key FROM transfers WHERE payee <> '';
DROP TABLE transfers;

-- Element instances that are active now; those that ended stand in histories.
CREATE TABLE elements (
	key            INTEGER PRIMARY KEY,
	instance_key   INTEGER NOT NULL,
	scope_key      INTEGER NOT NULL,
	process_id     TEXT    NOT NULL,
	definition_key INTEGER NOT NULL,
	element_id     TEXT    NOT NULL,
	type           TEXT    NOT NULL,
	started_at     INTEGER NOT NULL
) STRICT;
CREATE INDEX elements_definition ON elements (definition_key, element_id);

-- How often each element has ended so far, per partition.
CREATE TABLE element_counts (
	definition_key INTEGER NOT NULL,
	element_id     TEXT    NOT NULL,
	partition      INTEGER NOT NULL,
	completed      INTEGER NOT NULL,
	terminated     INTEGER NOT NULL,
	PRIMARY KEY (definition_key, element_id, partition)
) STRICT, WITHOUT ROWID;

CREATE TABLE definitions (
	key           INTEGER PRIMARY KEY,
	process_id    TEXT    NOT NULL,
	name          TEXT    NOT NULL,
	version       INTEGER NOT NULL,
	version_tag   TEXT    NOT NULL,
	resource_name TEXT    NOT NULL,
	deployed_at   INTEGER NOT NULL,
	xml           TEXT    NOT NULL
) STRICT;

ALTER TABLE jobs ADD COLUMN element_key    INTEGER NOT NULL DEFAULT 0;
ALTER TABLE jobs ADD COLUMN definition_key INTEGER NOT NULL DEFAULT 0;
CREATE INDEX jobs_instance ON jobs (instance_key);

-- Who was given jobs of a type, and when last.
CREATE TABLE workers (
	type      TEXT    NOT NULL,
	name      TEXT    NOT NULL,
	partition INTEGER NOT NULL,
	last_seen INTEGER NOT NULL,
	PRIMARY KEY (type, name, partition)
) STRICT, WITHOUT ROWID;

ALTER TABLE incidents ADD COLUMN element_key    INTEGER NOT NULL DEFAULT 0;
ALTER TABLE incidents ADD COLUMN definition_key INTEGER NOT NULL DEFAULT 0;
CREATE INDEX incidents_created ON incidents (created_at);

CREATE INDEX messages_published ON messages (published_at);

-- Elements that wait for a message.
CREATE TABLE subscriptions (
	key             INTEGER PRIMARY KEY,
	instance_key    INTEGER NOT NULL,
	element_key     INTEGER NOT NULL,
	process_id      TEXT    NOT NULL,
	element_id      TEXT    NOT NULL,
	name            TEXT    NOT NULL,
	correlation_key TEXT    NOT NULL,
	created_at      INTEGER NOT NULL
) STRICT;
CREATE INDEX subscriptions_instance ON subscriptions (instance_key);

-- Timers that have not gone off; instance_key is 0 for one that starts a process.
CREATE TABLE timers (
	key            INTEGER PRIMARY KEY,
	instance_key   INTEGER NOT NULL,
	element_key    INTEGER NOT NULL,
	definition_key INTEGER NOT NULL,
	element_id     TEXT    NOT NULL,
	due_at         INTEGER NOT NULL,
	repetitions    INTEGER NOT NULL
) STRICT;
CREATE INDEX timers_instance ON timers (instance_key);

-- What was counted in each minute; see rates.go.
CREATE TABLE rates (
	minute    INTEGER NOT NULL, -- minutes since 1970
	partition INTEGER NOT NULL,
	measure   TEXT    NOT NULL,
	count     INTEGER NOT NULL,
	PRIMARY KEY (minute, partition, measure)
) STRICT, WITHOUT ROWID;

-- +goose Down
SELECT 'an earlier version cannot read what this one wrote: restore its operations.db';
