-- +goose Up
-- One row per reconciliation run. report is its JSON. statement holds the uploaded file until the run ends.
-- A node owns a run until lease_until; attempt fences the writes of a node that lost it.
CREATE TABLE reconciliations (
	id          TEXT COLLATE "C" NOT NULL PRIMARY KEY,
	seq         BIGINT           NOT NULL, -- random: makes the order of a list total
	tenant      TEXT COLLATE "C" NOT NULL,
	day         TEXT COLLATE "C" NOT NULL,
	state       TEXT COLLATE "C" NOT NULL,
	created_at  BIGINT           NOT NULL,
	attempt     BIGINT           NOT NULL,
	lease_until BIGINT           NOT NULL,
	report      TEXT COLLATE "C" NOT NULL,
	statement   BYTEA
);
CREATE INDEX reconciliations_created ON reconciliations (created_at);
CREATE INDEX reconciliations_running ON reconciliations (lease_until) WHERE state = 'RUNNING';

-- The breaks of a run. fingerprint is the same in every run that finds the break.
CREATE TABLE breaks (
	run         TEXT COLLATE "C" NOT NULL,
	number      BIGINT           NOT NULL,
	kind        TEXT COLLATE "C" NOT NULL,
	fingerprint TEXT COLLATE "C" NOT NULL,
	inbox_key   TEXT COLLATE "C" NOT NULL,
	record      TEXT COLLATE "C" NOT NULL,
	PRIMARY KEY (run, number)
);
CREATE INDEX breaks_raised ON breaks (fingerprint) WHERE inbox_key <> '';

-- +goose Down
DROP TABLE breaks;
DROP TABLE reconciliations;
