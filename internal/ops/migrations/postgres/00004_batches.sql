-- +goose Up
-- One row per batch of payments. record holds the variables that it is made of, JSON of flows/contract.
CREATE TABLE batches (
	instance_key   BIGINT           PRIMARY KEY,
	id             TEXT COLLATE "C" NOT NULL,
	correlation_id TEXT COLLATE "C" NOT NULL,
	tenant         TEXT COLLATE "C" NOT NULL,
	institution    TEXT COLLATE "C" NOT NULL,
	state          TEXT COLLATE "C" NOT NULL,
	started_at     BIGINT           NOT NULL,
	ended_at       BIGINT           NOT NULL,
	record         TEXT COLLATE "C" NOT NULL
);
CREATE INDEX batches_started ON batches (started_at);
CREATE INDEX batches_id ON batches (id);

-- What the payments of a batch come to, in minor units: billions * 1,000,000,000 + rest.
CREATE TABLE batch_sums (
	batch_id  TEXT COLLATE "C" NOT NULL,
	partition BIGINT           NOT NULL,
	payee_fsp TEXT COLLATE "C" NOT NULL,
	currency  TEXT COLLATE "C" NOT NULL,
	state     TEXT COLLATE "C" NOT NULL,
	payments  BIGINT           NOT NULL,
	billions  BIGINT           NOT NULL,
	rest      BIGINT           NOT NULL,
	PRIMARY KEY (batch_id, partition, payee_fsp, currency, state)
);

-- +goose Down
DROP TABLE batch_sums;
DROP TABLE batches;
