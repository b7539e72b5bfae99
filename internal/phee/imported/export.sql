-- Exports the last 90 days of one tenant from Payment Hub EE's operations database, for payhub phee import.
-- The outcome comes from the connectors' flags, because the column status is COMPLETED for most failures too.
-- Add the flags of your own connectors to the CASE. A payment without an outcome is imported as IN_DOUBT.
SELECT transaction_id, request_id,
  CASE
    -- A collection was credited, or M-PESA has declined it: no funds, cancelled, no response, or a wrong PIN.
    WHEN settlement_failed = 'false' THEN 'paid'
    WHEN settlement_failed IS NULL AND receipt IS NULL AND error_code IN ('1', '1032', '1037', '2001') THEN 'failed'
    -- A Mojaloop transfer was committed and booked, or was rejected and released, or has never held money.
    WHEN gsma = 0 AND transfer_state = 'COMMITTED' AND booking_failed = 'false' AND release_failed IS NULL THEN 'paid'
    WHEN gsma = 0 AND transfer_failed = 'true' AND release_failed = 'false' AND COALESCE(transfer_state, '') <> 'COMMITTED' THEN 'failed'
    WHEN gsma = 0 AND booking_failed IS NULL AND COALESCE(hold_failed, quote_failed, lookup_failed) = 'true' THEN 'failed'
  END AS outcome,
  started_at, completed_at, amount, currency, payer_type, payer, payee_type, payee, receipt
FROM (
  -- A variable has a row for each value that it had. The MIN of a flag is false if the step has ever succeeded.
  SELECT p.transaction_id,
    NULLIF(COALESCE(MAX(p.clientcorrelationid), MAX(CASE WHEN v.name = 'clientCorrelationId' THEN REPLACE(v.value, '"', '') END)), 'null')
      AS request_id,
    MIN(p.started_at) AS started_at, CASE WHEN COUNT(p.completed_at) = COUNT(*) THEN MAX(p.completed_at) END AS completed_at,
    MAX(p.amount) AS amount, MAX(p.currency) AS currency, NULLIF(MAX(p.external_id), 'null') AS receipt,
    MAX(p.payer_party_id_type) AS payer_type, MAX(p.payer_party_id) AS payer,
    MAX(p.payee_party_id_type) AS payee_type, MAX(p.payee_party_id) AS payee,
    COUNT(CASE WHEN v.name = 'gsmaChannelRequest' THEN 1 END) AS gsma,
    MIN(CASE WHEN v.name = 'transferSettlementFailed' THEN v.value END) AS settlement_failed,
    MAX(CASE WHEN v.name = 'errorCode' THEN NULLIF(REPLACE(v.value, '"', ''), 'null') END) AS error_code,
    MAX(CASE WHEN v.name = 'transferState' AND v.value LIKE '%COMMITTED%' THEN 'COMMITTED' END) AS transfer_state,
    MAX(CASE WHEN v.name = 'transferFailed' THEN v.value END) AS transfer_failed,
    MIN(CASE WHEN v.name = 'transferCreateFailed' THEN v.value END) AS booking_failed,
    MIN(CASE WHEN v.name = 'transferReleaseFailed' THEN v.value END) AS release_failed,
    MIN(CASE WHEN v.name = 'transferPrepareFailed' THEN v.value END) AS hold_failed,
    MIN(CASE WHEN v.name = 'quoteFailed' THEN v.value END) AS quote_failed,
    MIN(CASE WHEN v.name = 'partyLookupFailed' THEN v.value END) AS lookup_failed
  FROM (
    SELECT workflow_instance_key, REPLACE(transaction_id, '"', '') AS transaction_id,
      REPLACE(clientcorrelationid, '"', '') AS clientcorrelationid, started_at, completed_at, amount, currency,
      payer_party_id_type, payer_party_id, payee_party_id_type, payee_party_id, NULL AS external_id
    FROM transfers
    UNION ALL
    SELECT workflow_instance_key, REPLACE(transaction_id, '"', ''),
      REPLACE(clientcorrelationid, '"', ''), started_at, completed_at, amount, currency,
      payer_party_id_type, payer_party_id, payee_party_id_type, payee_party_id, REPLACE(external_id, '"', '')
    FROM transaction_requests
  ) p LEFT JOIN variables v ON v.workflow_instance_key = p.workflow_instance_key
  WHERE p.started_at IS NULL OR p.started_at >= CURRENT_DATE - INTERVAL '90' DAY
  GROUP BY p.transaction_id, CASE WHEN p.transaction_id IS NULL THEN p.workflow_instance_key END
) payments
ORDER BY started_at, transaction_id;
