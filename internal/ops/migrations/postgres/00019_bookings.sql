-- +goose Up
SET LOCAL statement_timeout = '6h';
-- entry is a digest of the provider's id of the entry, if that has one.
ALTER TABLE statement_rows ADD COLUMN entry TEXT COLLATE "C" NOT NULL DEFAULT '';
CREATE INDEX statement_rows_entry ON statement_rows (entry) WHERE entry <> '';

-- 0 until what the run has stored is in the log, then 1. It is 2 for a run that this store has from the log.
ALTER TABLE reconciliations ADD COLUMN archived BIGINT NOT NULL DEFAULT 0;
CREATE INDEX reconciliations_unarchived ON reconciliations (created_at) WHERE archived = 0;
CREATE INDEX break_cases_run ON break_cases (run, seq);
CREATE INDEX break_cases_cleared ON break_cases (closed_by, seq) WHERE state = 'CLEARED';

-- Bookings derive from operators' actions, and do not expire. step is booking, end-rule or reversal.
-- A step has the days from day to last_day reconciled again.
CREATE TABLE bookings (
	break_id  TEXT COLLATE "C" NOT NULL,
	step      TEXT NOT NULL,
	tenant    TEXT COLLATE "C" NOT NULL,
	day       TEXT COLLATE "C" NOT NULL,
	last_day  TEXT COLLATE "C" NOT NULL,
	booked_at BIGINT NOT NULL,
	record    TEXT COLLATE "C" NOT NULL,
	PRIMARY KEY (break_id, step)
);

-- The payments and rows behind each figure of a day's latest run, in pages.
CREATE TABLE day_items (
	run    TEXT COLLATE "C" NOT NULL,
	figure TEXT COLLATE "C" NOT NULL,
	page   BIGINT NOT NULL,
	record TEXT COLLATE "C" NOT NULL,
	PRIMARY KEY (run, figure, page)
);

-- +goose Down
DROP TABLE day_items;
DROP TABLE bookings;
DROP INDEX break_cases_cleared;
DROP INDEX break_cases_run;
DROP INDEX reconciliations_unarchived;
ALTER TABLE reconciliations DROP COLUMN archived;
DROP INDEX statement_rows_entry;
ALTER TABLE statement_rows DROP COLUMN entry;
