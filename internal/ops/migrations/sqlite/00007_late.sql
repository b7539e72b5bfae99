-- +goose Up
-- What has changed about a payment after its end, a JSON object; empty without any.
ALTER TABLE payments ADD COLUMN late TEXT NOT NULL DEFAULT '';

-- The payment that had ended when this message said that it succeeded, and whose state follows it; 0 for most.
ALTER TABLE inbound ADD COLUMN payment_key INTEGER NOT NULL DEFAULT 0;
CREATE INDEX inbound_payment ON inbound (payment_key) WHERE payment_key > 0;

-- One row per flow that makes the books agree after a late success. record holds the variables that its payment's state is made of.
CREATE TABLE settlements (
	instance_key INTEGER PRIMARY KEY,
	payment_key  INTEGER NOT NULL,
	changed_at   INTEGER NOT NULL,
	record       TEXT    NOT NULL
) STRICT;
CREATE INDEX settlements_payment ON settlements (payment_key);

-- +goose Down
DROP TABLE settlements;
DROP INDEX inbound_payment;
ALTER TABLE inbound DROP COLUMN payment_key;
ALTER TABLE payments DROP COLUMN late;
