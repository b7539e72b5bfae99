-- +goose Up
-- The subject of an agreement. A hook's row keeps the defaults, and is in none of these indexes.
ALTER TABLE subjects ADD COLUMN opened_at INTEGER NOT NULL DEFAULT 0;
ALTER TABLE subjects ADD COLUMN holder_account TEXT NOT NULL DEFAULT '';
ALTER TABLE subjects ADD COLUMN created_by TEXT NOT NULL DEFAULT '';
ALTER TABLE subjects ADD COLUMN agreement TEXT NOT NULL DEFAULT '';
CREATE INDEX agreements_opened ON subjects (tenant, opened_at, instance_key) WHERE opened_at > 0;
CREATE INDEX agreements_holder ON subjects (tenant, holder_account, opened_at, instance_key) WHERE opened_at > 0;
CREATE INDEX agreements_creator ON subjects (tenant, created_by, opened_at, instance_key) WHERE opened_at > 0;

-- +goose Down
DROP INDEX agreements_creator;
DROP INDEX agreements_holder;
DROP INDEX agreements_opened;
ALTER TABLE subjects DROP COLUMN agreement;
ALTER TABLE subjects DROP COLUMN created_by;
ALTER TABLE subjects DROP COLUMN holder_account;
ALTER TABLE subjects DROP COLUMN opened_at;
