-- +goose Up
-- One row per message from outside. status is what is known of it and message the message itself, JSON of flows/contract.
CREATE TABLE inbound (
	instance_key INTEGER PRIMARY KEY,
	key          TEXT    NOT NULL,
	tenant       TEXT    NOT NULL,
	channel      TEXT    NOT NULL,
	source       TEXT    NOT NULL,
	name         TEXT    NOT NULL,
	outcome      TEXT    NOT NULL,
	open         INTEGER NOT NULL, -- 1 while a person must decide
	since        INTEGER NOT NULL,
	changed_at   INTEGER NOT NULL,
	status       TEXT    NOT NULL,
	message      TEXT    NOT NULL
) STRICT;
CREATE INDEX inbound_since ON inbound (since);
CREATE INDEX inbound_key ON inbound (key);
CREATE INDEX inbound_outcome ON inbound (outcome, since);
CREATE INDEX inbound_open ON inbound (since) WHERE open = 1;

-- +goose Down
DROP TABLE inbound;
