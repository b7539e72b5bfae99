-- +goose Up
SET LOCAL statement_timeout = '6h';
-- Search ignores case. The primary key serves the names in lower case, which are most, so this index has only the others.
CREATE INDEX payment_names_lower ON payment_names (lower(name), instance_key) WHERE name <> lower(name);
-- The statistics of an empty table would make every payment scan it until the next ANALYZE.
-- +goose StatementBegin
DO $$ BEGIN
    IF EXISTS (SELECT 1 FROM payment_names) THEN
        ANALYZE payment_names;
    END IF;
END $$;
-- +goose StatementEnd

-- +goose Down
DROP INDEX payment_names_lower;
