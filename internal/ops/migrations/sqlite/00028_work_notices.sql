-- +goose Up
-- The open work that has been announced on a channel; see work_notices.go. lease_until is 0 once the notice was sent.
CREATE TABLE work_notices (
	channel     TEXT NOT NULL,
	subject     TEXT NOT NULL,
	lease_until INTEGER NOT NULL,
	seen_at     INTEGER NOT NULL,
	PRIMARY KEY (channel, subject)
) STRICT, WITHOUT ROWID;

-- +goose Down
DROP TABLE work_notices;
