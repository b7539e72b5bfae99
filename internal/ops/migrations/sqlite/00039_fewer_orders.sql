-- +goose Up
-- These served only the orders of a list that no screen has.
DROP INDEX payments_ended;
DROP INDEX payments_transaction;
DROP INDEX payments_payer;
DROP INDEX payments_payee;

-- +goose Down
CREATE INDEX payments_ended ON payments (kind, ended_at);
CREATE INDEX payments_transaction ON payments (kind, substr(transaction_id, 1, 512)) WHERE ended_at > 0;
CREATE INDEX payments_payer ON payments (kind, substr(payer, 1, 512)) WHERE ended_at > 0;
CREATE INDEX payments_payee ON payments (kind, substr(payee, 1, 512)) WHERE ended_at > 0;
INSERT INTO sqlite_stat1 VALUES
	('payments', 'payments_ended', '1000000 1000000 1'),
	('payments', 'payments_transaction', '1000000 1000000 1'),
	('payments', 'payments_payer', '1000000 1000000 10'),
	('payments', 'payments_payee', '1000000 1000000 10');
ANALYZE sqlite_schema;
