-- +goose Up
-- One row per break, however many runs find it. id is its fingerprint, day that of the run that found it first.
CREATE TABLE break_cases (
	id             TEXT    NOT NULL PRIMARY KEY,
	seq            INTEGER NOT NULL, -- random: makes the order of a list total
	tenant         TEXT    NOT NULL,
	day            TEXT    NOT NULL,
	run            TEXT    NOT NULL, -- the last one that found it
	kind           TEXT    NOT NULL,
	source         TEXT    NOT NULL,
	place          TEXT    NOT NULL,
	transaction_id TEXT    NOT NULL,
	state          TEXT    NOT NULL,
	owner          TEXT    NOT NULL,
	inbox_key      TEXT    NOT NULL,
	opened_at      INTEGER NOT NULL,
	closed_at      INTEGER NOT NULL,
	closed_by      TEXT    NOT NULL,
	record         TEXT    NOT NULL
);
CREATE INDEX break_cases_open ON break_cases (tenant, opened_at, seq) WHERE state = 'OPEN';
CREATE INDEX break_cases_opened ON break_cases (opened_at, seq);
CREATE INDEX break_cases_inbox ON break_cases (inbox_key) WHERE inbox_key <> '';

-- The breaks that earlier versions have put into the exception queue.
INSERT INTO break_cases
	SELECT b.fingerprint, r.seq / 2 + b.number, r.tenant, r.day, r.id, b.kind, b.record ->> 'source', '', b.record ->> 'transactionId',
		CASE WHEN EXISTS (SELECT 1 FROM inbound WHERE inbound.key = b.inbox_key AND open = 1) THEN 'OPEN' ELSE 'CLOSED' END,
		'', b.inbox_key, r.created_at, 0, '', b.record
	FROM breaks AS b JOIN reconciliations AS r ON r.id = b.run WHERE b.inbox_key <> '' ORDER BY r.created_at
	ON CONFLICT DO NOTHING;
DROP INDEX breaks_raised;

-- What operators did about a break. It derives from their actions, and outlives them.
CREATE TABLE break_notes (
	break_id  TEXT    NOT NULL,
	action_id TEXT    NOT NULL,
	noted_at  INTEGER NOT NULL,
	record    TEXT    NOT NULL,
	PRIMARY KEY (break_id, action_id)
);

-- The uploaded file of a run, until the run ends. SQLite rewrites a whole row on each update, and a run updates its own every second.
-- reconciliations.statement has the file only if an earlier version has queued the run.
CREATE TABLE reconciliation_files (
	run     TEXT NOT NULL PRIMARY KEY,
	content BLOB NOT NULL
);

-- The statements that were compared and that no later one has replaced, and their rows by the key of their payment.
CREATE TABLE statements (
	run    TEXT    NOT NULL PRIMARY KEY,
	tenant TEXT    NOT NULL,
	record TEXT    NOT NULL
);
CREATE TABLE statement_rows (
	run    TEXT    NOT NULL,
	number INTEGER NOT NULL,
	key    TEXT    NOT NULL,
	record TEXT    NOT NULL,
	PRIMARY KEY (run, number)
);
CREATE INDEX statement_rows_key ON statement_rows (key);

CREATE TABLE statement_layouts (
	tenant TEXT    NOT NULL,
	name   TEXT    NOT NULL,
	record TEXT    NOT NULL,
	PRIMARY KEY (tenant, name)
);

-- The figures of a day by its latest run, and those that were signed. The latter derive from operators' actions. Neither expire.
CREATE TABLE day_figures (
	tenant  TEXT    NOT NULL,
	day     TEXT    NOT NULL,
	read_at INTEGER NOT NULL,
	record  TEXT    NOT NULL,
	PRIMARY KEY (tenant, day)
);
CREATE TABLE day_signatures (
	tenant TEXT    NOT NULL,
	day    TEXT    NOT NULL,
	record TEXT    NOT NULL,
	PRIMARY KEY (tenant, day)
);

-- The few payments that changed more than a minute after their start.
CREATE INDEX payments_slow ON payments (changed_at) WHERE changed_at > started_at + 60000;

-- +goose Down
DROP INDEX payments_slow;
DROP TABLE day_signatures;
DROP TABLE day_figures;
DROP TABLE statement_layouts;
DROP TABLE statement_rows;
DROP TABLE reconciliation_files;
DROP TABLE statements;
DROP TABLE break_notes;
CREATE INDEX breaks_raised ON breaks (fingerprint) WHERE inbox_key <> '';
DROP TABLE break_cases;
