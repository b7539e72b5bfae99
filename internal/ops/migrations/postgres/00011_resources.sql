-- +goose Up
CREATE TABLE resources (
	key           BIGINT PRIMARY KEY,
	id            TEXT COLLATE "C" NOT NULL,
	version       BIGINT NOT NULL,
	version_tag   TEXT COLLATE "C" NOT NULL,
	resource_name TEXT COLLATE "C" NOT NULL,
	content       TEXT COLLATE "C" NOT NULL,
	deleted_at    BIGINT NOT NULL DEFAULT 0
);

-- +goose Down
DROP TABLE resources;
