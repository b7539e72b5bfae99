-- +goose Up
-- The open work that has been announced on a channel; see work_notices.go. lease_until is 0 once the notice was sent.
CREATE TABLE work_notices (
	channel     TEXT NOT NULL,
	subject     TEXT NOT NULL,
	lease_until BIGINT NOT NULL,
	seen_at     BIGINT NOT NULL,
	PRIMARY KEY (channel, subject)
);

-- +goose Down
DROP TABLE work_notices;
