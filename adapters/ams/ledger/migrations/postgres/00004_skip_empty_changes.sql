-- post_changes skips the inserts that have no rows. Starting one costs about as much as a row does.
-- +goose Up
SET LOCAL idle_in_transaction_session_timeout = '10s';

-- +goose StatementBegin
CREATE OR REPLACE FUNCTION post_changes(changes jsonb) RETURNS void LANGUAGE plpgsql SET lock_timeout = '3s' AS $$
DECLARE
    last_seq bigint;
    c        record;
BEGIN
    -- Nodes of releases without this function lock the table exclusively while they post.
    LOCK TABLE operations IN ROW EXCLUSIVE MODE;
    -- Sequence numbers are cursors and order the running balances, so they must be in the order of the commits.
    PERFORM pg_advisory_xact_lock(hashtext('payhub postings'), 'operations'::regclass::oid::int);
    SELECT coalesce(max(seq), 0) INTO last_seq FROM operations;

    IF changes ? 'accounts' THEN
        INSERT INTO accounts (id, kind, holder, currency, standing, balance, held)
        SELECT id, kind, holder, currency, 'OPEN', 0, 0 FROM jsonb_populate_recordset(NULL::accounts, changes -> 'accounts');
    END IF;

    -- Balances change by differences, so postings on one account conflict only if its funds or its standing decide otherwise now.
    FOR c IN SELECT * FROM jsonb_to_recordset(changes -> 'balances')
        AS (account text, was text, standing text, balance bigint, held bigint, needed bigint)
    LOOP
        UPDATE accounts a SET standing = c.standing, balance = a.balance + c.balance, held = a.held + c.held
        WHERE a.id = (SELECT id FROM accounts WHERE id = c.account FOR NO KEY UPDATE SKIP LOCKED)
            AND a.standing = c.was
            AND (a.kind = 'INTERNAL' OR a.balance - a.held >= c.needed)
            AND (c.standing <> 'CLOSED' OR a.balance + c.balance = 0);
        IF NOT FOUND THEN
            RAISE serialization_failure USING MESSAGE = 'the account has changed, or another session has locked it';
        END IF;
    END LOOP;

    FOR c IN SELECT * FROM jsonb_populate_recordset(NULL::holds, changes -> 'ended') LOOP
        UPDATE holds SET state = c.state, booked = c.booked, ended_by = c.ended_by WHERE reference = c.reference AND ended_by = '';
        IF NOT FOUND THEN
            RAISE serialization_failure USING MESSAGE = 'the hold has ended';
        END IF;
    END LOOP;

    -- Unique indexes reject an alias, a reference or a reversal that another node has written since the snapshot.
    IF changes ? 'aliases' THEN
        INSERT INTO aliases (type, identifier, sub_id, account)
        SELECT type, identifier, sub_id, account FROM jsonb_populate_recordset(NULL::aliases, changes -> 'aliases');
    END IF;

    INSERT INTO operations (seq, reference, operation, body, code, reason, account, amount, currency, target, at)
    SELECT last_seq + seq, reference, operation, body, code, reason, account, amount, currency, target, at
    FROM jsonb_populate_recordset(NULL::operations, changes -> 'operations');

    IF changes ? 'holds' THEN
        INSERT INTO holds (reference, account, amount, state, expires)
        SELECT reference, account, amount, 'HELD', expires FROM jsonb_populate_recordset(NULL::holds, changes -> 'holds');
    END IF;

    -- An entry's running balance is the account's new balance without the later entries.
    IF changes ? 'entries' THEN
        INSERT INTO entries (account, operation, amount, balance)
        SELECT account, last_seq + operation, amount,
            (SELECT a.balance FROM accounts a WHERE a.id = e.account) - sum(amount) OVER (PARTITION BY account ORDER BY operation DESC) + amount
        FROM jsonb_populate_recordset(NULL::entries, changes -> 'entries') e;
    END IF;
END
$$;
-- +goose StatementEnd

-- +goose Down
-- The function has the same effects as the one before, so it stays.
