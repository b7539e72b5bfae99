-- owner is the tenant that first opened the books. Exclusive books reject any other. Those that are already in use may be shared on
-- purpose, so they are not exclusive.
-- +goose Up
SET LOCAL idle_in_transaction_session_timeout = '10s';
ALTER TABLE ledger_identity ADD COLUMN owner text NOT NULL DEFAULT '', ADD COLUMN exclusive boolean NOT NULL DEFAULT true;
UPDATE ledger_identity SET exclusive = false WHERE EXISTS (SELECT FROM operations);

-- +goose Down
ALTER TABLE ledger_identity DROP COLUMN owner, DROP COLUMN exclusive;
