-- +goose Up
-- The tables of the SQLite store, column by column. Times are milliseconds since 1970 UTC; 0 means not yet. Texts sort by their bytes, as there.

-- How far the records of each partition are in the store, written in the transaction that writes what they changed: each record counts
-- exactly once, whichever node writes it. written_at is by that node's clock.
CREATE TABLE positions (
	partition  BIGINT           PRIMARY KEY,
	position   BIGINT           NOT NULL,
	timestamp  BIGINT           NOT NULL,
	written_at BIGINT           NOT NULL
);

-- One row per process instance. tags is a JSON list, empty without any.
CREATE TABLE instances (
	key                BIGINT           PRIMARY KEY,
	process_id         TEXT COLLATE "C" NOT NULL,
	version            BIGINT           NOT NULL,
	definition_key     BIGINT           NOT NULL,
	parent_key         BIGINT           NOT NULL,
	state              BIGINT           NOT NULL,
	started_at         BIGINT           NOT NULL,
	ended_at           BIGINT           NOT NULL,
	parent_element_key BIGINT           NOT NULL,
	business_id        TEXT COLLATE "C" NOT NULL,
	tags               TEXT COLLATE "C" NOT NULL
);
CREATE INDEX instances_started ON instances (started_at);
CREATE INDEX instances_active ON instances (started_at, definition_key) WHERE state = 0;
CREATE INDEX instances_process ON instances (process_id, started_at);
CREATE INDEX instances_ended ON instances (ended_at) WHERE ended_at > 0;
CREATE INDEX instances_parent ON instances (parent_key) WHERE parent_key > 0;
CREATE INDEX instances_business ON instances (business_id) WHERE business_id <> '';

-- What happened in an instance, one line per event; see history.go. last_key is the highest key that it is about.
CREATE TABLE histories (
	instance_key BIGINT           PRIMARY KEY,
	last_key     BIGINT           NOT NULL,
	events       TEXT COLLATE "C" NOT NULL
);

-- One row per payment (kind TRANSFER) or request for one (REQUEST). facts holds what all else is made from, a JSON object.
CREATE TABLE payments (
	instance_key   BIGINT           PRIMARY KEY,
	kind           TEXT COLLATE "C" NOT NULL,
	transaction_id TEXT COLLATE "C" NOT NULL,
	client_ref     TEXT COLLATE "C" NOT NULL,
	correlation_id TEXT COLLATE "C" NOT NULL,
	tenant         TEXT COLLATE "C" NOT NULL,
	payee_tenant   TEXT COLLATE "C" NOT NULL,
	payer          TEXT COLLATE "C" NOT NULL, -- type:id
	payee          TEXT COLLATE "C" NOT NULL,
	payer_fsp      TEXT COLLATE "C" NOT NULL,
	payee_fsp      TEXT COLLATE "C" NOT NULL,
	amount         TEXT COLLATE "C" NOT NULL,
	amount_sorted  TEXT COLLATE "C" NOT NULL, -- sorts as text the way amounts do
	currency       TEXT COLLATE "C" NOT NULL,
	batch_id       TEXT COLLATE "C" NOT NULL,
	state          TEXT COLLATE "C" NOT NULL,
	reason         TEXT COLLATE "C" NOT NULL,
	code           TEXT COLLATE "C" NOT NULL,
	failures       BIGINT           NOT NULL, -- failed attempts of workers
	started_at     BIGINT           NOT NULL,
	changed_at     BIGINT           NOT NULL,
	ended_at       BIGINT           NOT NULL,
	facts          TEXT COLLATE "C" NOT NULL
);
CREATE INDEX payments_started ON payments (kind, started_at);
CREATE INDEX payments_state ON payments (kind, state, started_at);

-- Everything that a payment can be found by: its ids, its parties, references at ledgers and schemes, its amount.
CREATE TABLE payment_names (
	name         TEXT COLLATE "C" NOT NULL,
	instance_key BIGINT           NOT NULL,
	PRIMARY KEY (name, instance_key)
);

-- Element instances that are active now; those that ended stand in histories.
CREATE TABLE elements (
	key            BIGINT           PRIMARY KEY,
	instance_key   BIGINT           NOT NULL,
	scope_key      BIGINT           NOT NULL,
	process_id     TEXT COLLATE "C" NOT NULL,
	definition_key BIGINT           NOT NULL,
	element_id     TEXT COLLATE "C" NOT NULL,
	type           TEXT COLLATE "C" NOT NULL,
	started_at     BIGINT           NOT NULL
);
CREATE INDEX elements_definition ON elements (definition_key, element_id);

-- How often each element has ended so far, per partition.
CREATE TABLE element_counts (
	definition_key BIGINT           NOT NULL,
	element_id     TEXT COLLATE "C" NOT NULL,
	partition      BIGINT           NOT NULL,
	completed      BIGINT           NOT NULL,
	terminated     BIGINT           NOT NULL,
	PRIMARY KEY (definition_key, element_id, partition)
);

-- Process definitions with their models.
CREATE TABLE definitions (
	key           BIGINT           PRIMARY KEY,
	process_id    TEXT COLLATE "C" NOT NULL,
	name          TEXT COLLATE "C" NOT NULL,
	version       BIGINT           NOT NULL,
	version_tag   TEXT COLLATE "C" NOT NULL,
	resource_name TEXT COLLATE "C" NOT NULL,
	deployed_at   BIGINT           NOT NULL,
	xml           TEXT COLLATE "C" NOT NULL
);

-- Open jobs; a job that ended is a step of its instance.
CREATE TABLE jobs (
	key            BIGINT           PRIMARY KEY,
	instance_key   BIGINT           NOT NULL,
	process_id     TEXT COLLATE "C" NOT NULL,
	element_id     TEXT COLLATE "C" NOT NULL,
	type           TEXT COLLATE "C" NOT NULL,
	worker         TEXT COLLATE "C" NOT NULL,
	retries        BIGINT           NOT NULL,
	deadline       BIGINT           NOT NULL,
	created_at     BIGINT           NOT NULL,
	error          TEXT COLLATE "C" NOT NULL,
	element_key    BIGINT           NOT NULL,
	definition_key BIGINT           NOT NULL
);
CREATE INDEX jobs_instance ON jobs (instance_key);

-- Who was given jobs of a type, and when last.
CREATE TABLE workers (
	type      TEXT COLLATE "C" NOT NULL,
	name      TEXT COLLATE "C" NOT NULL,
	partition BIGINT           NOT NULL,
	last_seen BIGINT           NOT NULL,
	PRIMARY KEY (type, name, partition)
);

-- Places where an instance waits, or waited, for a person.
CREATE TABLE incidents (
	key            BIGINT           PRIMARY KEY,
	instance_key   BIGINT           NOT NULL,
	process_id     TEXT COLLATE "C" NOT NULL,
	element_id     TEXT COLLATE "C" NOT NULL,
	job_key        BIGINT           NOT NULL,
	error_type     TEXT COLLATE "C" NOT NULL,
	error          TEXT COLLATE "C" NOT NULL,
	created_at     BIGINT           NOT NULL,
	resolved_at    BIGINT           NOT NULL,
	element_key    BIGINT           NOT NULL,
	definition_key BIGINT           NOT NULL
);
CREATE INDEX incidents_instance ON incidents (instance_key);
CREATE INDEX incidents_open ON incidents (created_at) WHERE resolved_at = 0;
CREATE INDEX incidents_created ON incidents (created_at);

-- Messages that are kept for somebody to come.
CREATE TABLE messages (
	key             BIGINT           PRIMARY KEY,
	name            TEXT COLLATE "C" NOT NULL,
	correlation_key TEXT COLLATE "C" NOT NULL,
	message_id      TEXT COLLATE "C" NOT NULL,
	published_at    BIGINT           NOT NULL,
	deadline        BIGINT           NOT NULL
);
CREATE INDEX messages_published ON messages (published_at);

-- Elements that wait for a message.
CREATE TABLE subscriptions (
	key             BIGINT           PRIMARY KEY,
	instance_key    BIGINT           NOT NULL,
	element_key     BIGINT           NOT NULL,
	process_id      TEXT COLLATE "C" NOT NULL,
	element_id      TEXT COLLATE "C" NOT NULL,
	name            TEXT COLLATE "C" NOT NULL,
	correlation_key TEXT COLLATE "C" NOT NULL,
	created_at      BIGINT           NOT NULL
);
CREATE INDEX subscriptions_instance ON subscriptions (instance_key);

-- Timers that have not gone off; instance_key is 0 for one that starts a process.
CREATE TABLE timers (
	key            BIGINT           PRIMARY KEY,
	instance_key   BIGINT           NOT NULL,
	element_key    BIGINT           NOT NULL,
	definition_key BIGINT           NOT NULL,
	element_id     TEXT COLLATE "C" NOT NULL,
	due_at         BIGINT           NOT NULL,
	repetitions    BIGINT           NOT NULL
);
CREATE INDEX timers_instance ON timers (instance_key);

-- What was counted in each minute; see rates.go.
CREATE TABLE rates (
	minute    BIGINT           NOT NULL, -- minutes since 1970
	partition BIGINT           NOT NULL,
	measure   TEXT COLLATE "C" NOT NULL,
	count     BIGINT           NOT NULL,
	PRIMARY KEY (minute, partition, measure)
);

-- Messages from outside. status is what is known of one and message the message itself, JSON of flows/contract.
CREATE TABLE inbound (
	instance_key BIGINT           PRIMARY KEY,
	key          TEXT COLLATE "C" NOT NULL,
	tenant       TEXT COLLATE "C" NOT NULL,
	channel      TEXT COLLATE "C" NOT NULL,
	source       TEXT COLLATE "C" NOT NULL,
	name         TEXT COLLATE "C" NOT NULL,
	outcome      TEXT COLLATE "C" NOT NULL,
	open         BIGINT           NOT NULL, -- 1 while a person must decide
	since        BIGINT           NOT NULL,
	changed_at   BIGINT           NOT NULL,
	status       TEXT COLLATE "C" NOT NULL,
	message      TEXT COLLATE "C" NOT NULL
);
CREATE INDEX inbound_since ON inbound (since);
CREATE INDEX inbound_key ON inbound (key);
CREATE INDEX inbound_outcome ON inbound (outcome, since);
CREATE INDEX inbound_open ON inbound (since) WHERE open = 1;

-- +goose Down
DROP TABLE positions;
DROP TABLE instances;
DROP TABLE histories;
DROP TABLE payments;
DROP TABLE payment_names;
DROP TABLE elements;
DROP TABLE element_counts;
DROP TABLE definitions;
DROP TABLE jobs;
DROP TABLE workers;
DROP TABLE incidents;
DROP TABLE messages;
DROP TABLE subscriptions;
DROP TABLE timers;
DROP TABLE rates;
DROP TABLE inbound;
