-- +goose Up
-- Counts and amounts of the payments that ended in each five minutes; see volumes.go.
CREATE TABLE volumes (
	minute    INTEGER NOT NULL, -- the first of the five, in minutes since 1970
	partition INTEGER NOT NULL,
	currency  TEXT    NOT NULL,
	state     TEXT    NOT NULL,
	part      INTEGER NOT NULL,
	value     INTEGER NOT NULL,
	PRIMARY KEY (minute, partition, currency, state, part)
) WITHOUT ROWID;

-- +goose Down
DROP TABLE volumes;
