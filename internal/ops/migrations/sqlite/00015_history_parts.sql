-- +goose Up
-- A long history is its parts in order, followed by histories.events. Appending then rewrites only that short tail.
CREATE TABLE history_parts (
	instance_key INTEGER NOT NULL,
	byte_offset  INTEGER NOT NULL,
	events       TEXT    NOT NULL,
	PRIMARY KEY (instance_key, byte_offset)
) STRICT;
ALTER TABLE histories ADD COLUMN parts_size INTEGER NOT NULL DEFAULT 0;
-- The size of the history after it was last shortened.
ALTER TABLE histories ADD COLUMN shortened_size INTEGER NOT NULL DEFAULT 0;

-- +goose Down
UPDATE histories SET events = (SELECT string_agg(p.events, '' ORDER BY p.byte_offset) FROM history_parts AS p
	WHERE p.instance_key = histories.instance_key) || events WHERE parts_size > 0;
ALTER TABLE histories DROP COLUMN shortened_size;
ALTER TABLE histories DROP COLUMN parts_size;
DROP TABLE history_parts;
