-- One random id tells these books from all others, wherever they are moved.
-- +goose Up
CREATE TABLE ledger_identity (id TEXT NOT NULL PRIMARY KEY);
INSERT INTO ledger_identity VALUES (lower(hex(randomblob(16))));

-- +goose Down
DROP TABLE ledger_identity;
