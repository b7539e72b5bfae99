-- The attributes of an account are a JSON object of strings.
-- +goose Up
CREATE TABLE account_attributes (account TEXT NOT NULL PRIMARY KEY, attributes TEXT NOT NULL);

-- +goose Down
DROP TABLE account_attributes;
