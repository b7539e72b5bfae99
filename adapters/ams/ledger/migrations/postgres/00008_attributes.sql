-- The attributes of an account are a JSON object of strings. A foreign key would make this migration wait for postings.
-- +goose Up
CREATE TABLE account_attributes (account text NOT NULL PRIMARY KEY, attributes text NOT NULL);

-- +goose Down
DROP TABLE account_attributes;
