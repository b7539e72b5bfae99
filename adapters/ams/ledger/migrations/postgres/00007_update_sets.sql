-- post_changes updates all accounts by one statement, and all holds by another, because starting a statement costs more than a row does.
-- Its plans are cached, so they must find each row by its key even if they were made while a table was small. The conditions with ANY
-- ensure that for every order of a join.
-- +goose Up
SET LOCAL idle_in_transaction_session_timeout = '10s';

-- +goose StatementBegin
CREATE OR REPLACE FUNCTION post_changes(changes jsonb) RETURNS void LANGUAGE plpgsql SET lock_timeout = '3s' SET enable_seqscan = off SET jit = off AS $$
DECLARE
    last_seq bigint;
    updated  bigint;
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
    IF changes ? 'balances' THEN
        UPDATE accounts a SET standing = c.standing, balance = a.balance + c.balance, held = a.held + c.held
        FROM jsonb_to_recordset(changes -> 'balances') AS c (account text, was text, standing text, balance bigint, held bigint, needed bigint)
        WHERE a.id = c.account
            AND a.id = ANY (ARRAY(
                SELECT id FROM accounts WHERE id = ANY (ARRAY(SELECT jsonb_array_elements(changes -> 'balances') ->> 'account'))
                FOR NO KEY UPDATE SKIP LOCKED))
            AND a.standing = c.was
            AND (a.kind = 'INTERNAL' OR a.balance - a.held >= c.needed)
            AND (c.standing <> 'CLOSED' OR a.balance + c.balance = 0);
        GET DIAGNOSTICS updated = ROW_COUNT;
        IF updated <> jsonb_array_length(changes -> 'balances') THEN
            RAISE serialization_failure USING MESSAGE = 'the account has changed, or another session has locked it';
        END IF;
    END IF;

    IF changes ? 'ended' THEN
        UPDATE holds h SET state = c.state, booked = c.booked, ended_by = c.ended_by
        FROM jsonb_populate_recordset(NULL::holds, changes -> 'ended') AS c
        WHERE h.reference = c.reference
            AND h.reference = ANY (ARRAY(SELECT jsonb_array_elements(changes -> 'ended') ->> 'reference'))
            AND h.ended_by = '';
        GET DIAGNOSTICS updated = ROW_COUNT;
        IF updated <> jsonb_array_length(changes -> 'ended') THEN
            RAISE serialization_failure USING MESSAGE = 'the hold has ended';
        END IF;
    END IF;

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
