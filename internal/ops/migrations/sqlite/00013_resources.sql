-- +goose Up
CREATE TABLE resources (
	key           INTEGER PRIMARY KEY,
	id            TEXT NOT NULL,
	version       INTEGER NOT NULL,
	version_tag   TEXT NOT NULL,
	resource_name TEXT NOT NULL,
	content       TEXT NOT NULL,
	deleted_at    INTEGER NOT NULL DEFAULT 0
) STRICT;

-- +goose Down
DROP TABLE resources;
