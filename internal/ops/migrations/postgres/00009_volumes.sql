-- +goose Up
-- Counts and amounts of the payments that ended in each five minutes; see volumes.go.
CREATE TABLE volumes (
	minute    BIGINT           NOT NULL, -- the first of the five, in minutes since 1970
	partition BIGINT           NOT NULL,
	currency  TEXT COLLATE "C" NOT NULL,
	state     TEXT COLLATE "C" NOT NULL,
	part      BIGINT           NOT NULL,
	value     BIGINT           NOT NULL,
	PRIMARY KEY (minute, partition, currency, state, part)
);

-- +goose Down
DROP TABLE volumes;
