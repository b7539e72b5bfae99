-- +goose Up
SET LOCAL statement_timeout = '6h';
-- Search ignores case. The primary key serves the names in lower case, which are most, so this index has only the others.
CREATE INDEX payment_names_lower ON payment_names (lower(name), instance_key) WHERE name <> lower(name);
ANALYZE payment_names;

-- +goose Down
DROP INDEX payment_names_lower;
