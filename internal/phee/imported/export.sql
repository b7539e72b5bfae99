-- Exports the last 90 days of one tenant from Payment Hub EE's operations database, for payhub phee import.
-- Each payment has a line, followed by a line for each of its jobs and variables. The import finds the outcome in those, because the
-- column status is COMPLETED for most failures too.
SELECT transaction_id, NULLIF(MAX(clientcorrelationid), 'null') AS request_id,
  MIN(started_at) AS started_at, CASE WHEN COUNT(completed_at) = COUNT(*) THEN MAX(completed_at) END AS completed_at,
  MAX(amount) AS amount, MAX(currency) AS currency,
  MAX(payer_party_id_type) AS payer_type, MAX(payer_party_id) AS payer, MAX(payee_party_id_type) AS payee_type, MAX(payee_party_id) AS payee,
  NULLIF(MAX(external_id), 'null') AS receipt, NULL AS trace, NULL AS name, NULL AS value, 0 AS trace_at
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
) p
WHERE started_at IS NULL OR started_at >= CURRENT_DATE - INTERVAL '90' DAY
GROUP BY transaction_id, CASE WHEN transaction_id IS NULL THEN workflow_instance_key END
UNION ALL
SELECT REPLACE(p.transaction_id, '"', ''), NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
  t.trace, t.name, t.value, COALESCE(t.trace_at, 1)
FROM (
  SELECT workflow_instance_key, transaction_id, started_at FROM transfers
  UNION
  SELECT workflow_instance_key, transaction_id, started_at FROM transaction_requests
) p JOIN (
  SELECT j.workflow_instance_key, j.intent AS trace, j.type AS name, NULL AS value, j.timestamp AS trace_at
  FROM tasks j WHERE j.intent IN ('CREATED', 'COMPLETED')
  UNION ALL
  -- The two strings that are replaced are a tab and a line break.
  SELECT v.workflow_instance_key, 'VARIABLE', v.name,
    REPLACE(REPLACE(LEFT(v.value, CASE WHEN v.name = 'channelRequest' THEN 15000 ELSE 255 END), '	', ' '), '
', ' '), v.timestamp
  FROM variables v
) t ON t.workflow_instance_key = p.workflow_instance_key
WHERE p.transaction_id IS NOT NULL AND (p.started_at IS NULL OR p.started_at >= CURRENT_DATE - INTERVAL '90' DAY)
ORDER BY transaction_id, trace_at;
