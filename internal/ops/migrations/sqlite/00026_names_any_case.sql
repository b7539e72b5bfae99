-- +goose Up
-- Search ignores case. The primary key serves the names in lower case, which are most, so this index has only the others.
CREATE INDEX payment_names_lower ON payment_names (lower(name), instance_key) WHERE name <> lower(name);

-- +goose Down
DROP INDEX payment_names_lower;
