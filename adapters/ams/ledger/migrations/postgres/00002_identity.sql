-- One random id tells these books from all others, wherever they are moved.
-- +goose Up
SET LOCAL idle_in_transaction_session_timeout = '10s';
CREATE TABLE ledger_identity (id text NOT NULL PRIMARY KEY);
INSERT INTO ledger_identity VALUES (left(encode(sha256((random()::text || clock_timestamp()::text)::bytea), 'hex'), 32));

-- +goose Down
DROP TABLE ledger_identity;
