-- +goose Up
-- One row per reconciliation run. report is its JSON. statement holds the uploaded file until the run ends.
-- A node owns a run until lease_until; attempt fences the writes of a node that lost it.
CREATE TABLE reconciliations (
	id          TEXT    NOT NULL PRIMARY KEY,
	seq         INTEGER NOT NULL, -- random: makes the order of a list total
	tenant      TEXT    NOT NULL,
	day         TEXT    NOT NULL,
	state       TEXT    NOT NULL,
	created_at  INTEGER NOT NULL,
	attempt     INTEGER NOT NULL,
	lease_until INTEGER NOT NULL,
	report      TEXT    NOT NULL,
	statement   BLOB
);
CREATE INDEX reconciliations_created ON reconciliations (created_at);
CREATE INDEX reconciliations_running ON reconciliations (lease_until) WHERE state = 'RUNNING';

-- The breaks of a run. fingerprint is the same in every run that finds the break.
CREATE TABLE breaks (
	run         TEXT    NOT NULL,
	number      INTEGER NOT NULL,
	kind        TEXT    NOT NULL,
	fingerprint TEXT    NOT NULL,
	inbox_key   TEXT    NOT NULL,
	record      TEXT    NOT NULL,
	PRIMARY KEY (run, number)
);
CREATE INDEX breaks_raised ON breaks (fingerprint) WHERE inbox_key <> '';

-- +goose Down
DROP TABLE breaks;
DROP TABLE reconciliations;
