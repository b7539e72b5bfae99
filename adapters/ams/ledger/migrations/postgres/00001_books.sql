-- The books of one institution. Amounts are whole minor units of the account's currency; times are milliseconds since 1970 UTC.
-- +goose Up
SET LOCAL idle_in_transaction_session_timeout = '10s';
CREATE TABLE accounts (
    id        text   NOT NULL PRIMARY KEY,
    kind      text   NOT NULL CHECK (kind IN ('CUSTOMER', 'INTERNAL')),
    holder    text   NOT NULL,
    currency  text   NOT NULL,
    standing  text   NOT NULL CHECK (standing IN ('OPEN', 'FROZEN', 'CLOSED')),
    balance   bigint NOT NULL,
    held      bigint NOT NULL CHECK (held >= 0),
    CHECK (kind = 'INTERNAL' OR balance >= held)
);

CREATE TABLE aliases (
    type       text NOT NULL,
    identifier text NOT NULL,
    sub_id     text NOT NULL,
    account    text NOT NULL REFERENCES accounts (id),
    PRIMARY KEY (type, identifier, sub_id)
);
CREATE INDEX aliases_of_account ON aliases (account);

-- One row per reference, refused ones included: what makes a repeat get the same answer. A fence is a row that was there before
-- the operation it refuses. code is empty for what was carried out. target is the hold of a booking or release, the original of a
-- reversal, and for a fence the reference that set it.
CREATE TABLE operations (
    seq       bigint NOT NULL PRIMARY KEY,
    reference text   NOT NULL UNIQUE,
    operation text   NOT NULL,
    body      text   NOT NULL,
    code      text   NOT NULL,
    reason    text   NOT NULL,
    account   text   NOT NULL,
    amount    bigint NOT NULL CHECK (amount >= 0),
    currency  text   NOT NULL,
    target    text   NOT NULL,
    at        bigint NOT NULL
);
-- The last line of defence: one booking per hold, one reversal per original, whatever the code above it does.
CREATE UNIQUE INDEX one_booking_per_hold ON operations (target) WHERE operation = 'book' AND code = '';
CREATE UNIQUE INDEX one_reversal_per_original ON operations (target) WHERE operation = 'reverse' AND code = '' AND account <> '';

CREATE TABLE holds (
    reference text   NOT NULL PRIMARY KEY REFERENCES operations (reference) DEFERRABLE INITIALLY DEFERRED,
    account   text   NOT NULL REFERENCES accounts (id),
    amount    bigint NOT NULL CHECK (amount > 0),
    booked    bigint NOT NULL DEFAULT 0 CHECK (booked >= 0 AND booked <= amount),
    state     text   NOT NULL CHECK (state IN ('HELD', 'BOOKED', 'RELEASED')),
    expires   bigint NOT NULL,
    ended_by  text   NOT NULL DEFAULT ''
);
CREATE INDEX living_holds ON holds (expires, reference) WHERE state = 'HELD';

-- The entries of one operation are a journal: they sum to zero.
CREATE TABLE entries (
    account   text   NOT NULL REFERENCES accounts (id),
    operation bigint NOT NULL REFERENCES operations (seq),
    amount    bigint NOT NULL CHECK (amount <> 0),
    balance   bigint NOT NULL,
    PRIMARY KEY (account, operation)
);
CREATE INDEX entries_of_operation ON entries (operation);

-- +goose Down
DROP TABLE entries;
DROP TABLE holds;
DROP TABLE operations;
DROP TABLE aliases;
DROP TABLE accounts;
