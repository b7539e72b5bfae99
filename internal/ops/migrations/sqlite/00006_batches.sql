-- +goose Up
-- One row per batch of payments. record holds the variables that it is made of, JSON of flows/contract.
CREATE TABLE batches (
	instance_key   INTEGER PRIMARY KEY,
	id             TEXT    NOT NULL,
	correlation_id TEXT    NOT NULL,
	tenant         TEXT    NOT NULL,
	institution    TEXT    NOT NULL,
	state          TEXT    NOT NULL,
	started_at     INTEGER NOT NULL,
	ended_at       INTEGER NOT NULL,
	record         TEXT    NOT NULL
) STRICT;
CREATE INDEX batches_started ON batches (started_at);
CREATE INDEX batches_id ON batches (id);

-- What the payments of a batch come to, in minor units: billions * 1,000,000,000 + rest.
CREATE TABLE batch_sums (
	batch_id  TEXT    NOT NULL,
	partition INTEGER NOT NULL,
	payee_fsp TEXT    NOT NULL,
	currency  TEXT    NOT NULL,
	state     TEXT    NOT NULL,
	payments  INTEGER NOT NULL,
	billions  INTEGER NOT NULL,
	rest      INTEGER NOT NULL,
	PRIMARY KEY (batch_id, partition, payee_fsp, currency, state)
) STRICT, WITHOUT ROWID;

-- +goose Down
DROP TABLE batch_sums;
DROP TABLE batches;
