-- +goose Up
-- The requests that payhub has rejected; see rejections.go.
CREATE TABLE rejections (
	id         INTEGER PRIMARY KEY,
	request_id TEXT NOT NULL,
	at         INTEGER NOT NULL,
	tenant     TEXT NOT NULL,
	caller     TEXT NOT NULL,
	route      TEXT NOT NULL,
	status     INTEGER NOT NULL,
	code       TEXT NOT NULL,
	field      TEXT NOT NULL,
	cause      TEXT NOT NULL,
	subject    TEXT NOT NULL,
	omitted    INTEGER NOT NULL
) STRICT;
CREATE INDEX rejections_request ON rejections (request_id);
CREATE INDEX rejections_caller ON rejections (caller, tenant, id);
CREATE INDEX rejections_at ON rejections (at, id);
CREATE INDEX rejections_subject ON rejections (subject) WHERE subject <> '';

-- The traceparent of the payment that an event is about.
ALTER TABLE webhook_deliveries ADD COLUMN trace TEXT NOT NULL DEFAULT '';

-- +goose Down
ALTER TABLE webhook_deliveries DROP COLUMN trace;
DROP TABLE rejections;
