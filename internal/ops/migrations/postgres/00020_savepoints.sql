-- +goose Up
-- Where each partition was at a backup; see savepoint.go.
CREATE TABLE savepoints (
	partition   BIGINT NOT NULL,
	backup      BIGINT NOT NULL,
	position    BIGINT NOT NULL,
	timestamp   BIGINT NOT NULL,
	taken_at    BIGINT NOT NULL,
	highest_key BIGINT NOT NULL,
	image       TEXT NOT NULL,
	-- From the start of a rewind until the next record, this identifies the store that has got the tail.
	tail        TEXT NOT NULL DEFAULT '',
	rewound     BIGINT NOT NULL DEFAULT 0,
	PRIMARY KEY (partition, backup)
);

-- The rows that a key had before its first change after a savepoint.
CREATE TABLE before_images (
	key    BIGINT NOT NULL,
	backup BIGINT NOT NULL,
	image  TEXT NOT NULL,
	PRIMARY KEY (key, backup)
);
CREATE INDEX before_images_backup ON before_images (backup);

-- Actions that a rewind has removed; see rewind_again.go.
CREATE TABLE lost_actions (
	id         TEXT PRIMARY KEY,
	kind       TEXT NOT NULL,
	operator   TEXT NOT NULL,
	state      TEXT NOT NULL,
	started_at BIGINT NOT NULL,
	changed_at BIGINT NOT NULL,
	ended      BIGINT NOT NULL,
	record     TEXT NOT NULL
);

-- +goose Down
DROP TABLE lost_actions;
DROP TABLE before_images;
DROP TABLE savepoints;
