-- +goose Up
-- The separate instances that the hub has started for a tenant, such as a committed hook.
CREATE TABLE subjects (
	instance_key INTEGER PRIMARY KEY,
	tenant TEXT NOT NULL
);
CREATE INDEX subjects_tenant ON subjects (tenant);

-- +goose Down
DROP TABLE subjects;
