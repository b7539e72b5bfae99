-- post_after_marks calls post_changes unless the books lack a mark, or the server is not the expected one. Without changes it only
-- checks. witness.go defines the first argument and the result. Nodes of earlier releases go on calling post_changes.
-- +goose Up
SET LOCAL idle_in_transaction_session_timeout = '10s';

-- +goose StatementBegin
CREATE FUNCTION post_after_marks(expected jsonb, changes jsonb) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    -- A restart, a failover or the restore of a dump changes this.
    server  text := extract(epoch FROM pg_postmaster_start_time()) || '/' || 'operations'::regclass::oid;
    missing jsonb;
BEGIN
    IF pg_is_in_recovery() THEN -- a standby may lag without having lost anything
        RAISE read_only_sql_transaction USING MESSAGE = 'the server is a read-only standby';
    END IF;
    IF expected ->> 'server' <> server THEN
        RETURN jsonb_build_object('server', server, 'restarted', true);
    END IF;
    SELECT jsonb_agg(m) INTO missing FROM jsonb_array_elements(expected -> 'marks') m
    WHERE (SELECT reference FROM operations WHERE seq = (m ->> 'seq')::bigint) IS DISTINCT FROM m ->> 'reference';
    IF missing IS NOT NULL THEN
        RETURN jsonb_build_object('server', server, 'missing', missing);
    END IF;
    IF changes IS NOT NULL THEN
        PERFORM post_changes(changes);
    END IF;
    RETURN jsonb_build_object('server', server, 'newest',
        (SELECT jsonb_build_object('seq', seq, 'reference', reference, 'at', at) FROM operations ORDER BY seq DESC LIMIT 1));
END
$$;
-- +goose StatementEnd

-- +goose Down
DROP FUNCTION post_after_marks;
