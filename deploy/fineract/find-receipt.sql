-- A report for Fineract that finds a provider's receipt, such as M-PESA's.
--
-- Create a report of the type Table, named "Find receipt", with Fineract's parameter transactionId and the statement below, without
-- this comment. Then grant the tellers' role the permission "READ_Find receipt".
--
-- A teller types the whole receipt, and gets the transactions of their office and those below it. Money that was assigned from suspense
-- has a row for each posting. The report scans all transactions, because Fineract has no index on these columns.
SELECT t.kind, t.account_no, t.id, t.transaction_date, t.amount, t.is_reversed
FROM (
  SELECT 'savings' AS kind, a.account_no, s.id, s.transaction_date, s.amount, s.is_reversed, s.office_id, s.payment_detail_id, n.note
  FROM m_savings_account_transaction s
  JOIN m_savings_account a ON a.id = s.savings_account_id
  LEFT JOIN m_note n ON n.savings_account_transaction_id = s.id
  UNION ALL
  SELECT 'loan', a.account_no, l.id, l.transaction_date, l.amount, l.is_reversed, l.office_id, l.payment_detail_id, NULL
  FROM m_loan_transaction l
  JOIN m_loan a ON a.id = l.loan_id
) t
JOIN m_office o ON o.id = t.office_id
LEFT JOIN m_payment_detail d ON d.id = t.payment_detail_id
WHERE o.hierarchy LIKE '${currentUserHierarchy}%'
  AND (d.check_number = '${transactionId}' OR CONCAT(t.note, ' ') LIKE '% / ${transactionId} %')
