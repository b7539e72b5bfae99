terminal dev --temporary
open_account green-2
open_account green-3

means '6f2d0c1e-…' "$(deposit mistyped green-2 100)"
block 'payment correct'
approve
has green-1 1100.00
block 'payment refund'
approve
has green-1 1000.00

wage=$(payout wage 100)
payhub payment return "$wage" --return-id RT26000 --reason test
has green-1 1000.00
means '3a77c5d2-…' "$wage"
block 'payment undo'
approve
has green-1 900.00

payhub payment return "$(payout row-above 100)" --return-id RT26001 --reason test
has green-1 900.00
block '--relink'
approve

# green-3 has spent a deposit that its rail reverses. green-2 can pay the debt.
spent=$(deposit spent green-3 70)
api /v1/payments -H 'Idempotency-Key: spend' --json '{"from": {"type": "ACCOUNT_ID", "id": "green-3"},
  "to": {"type": "ACCOUNT_ID", "id": "green-2", "institution": "greenbank"}, "amount": "70", "currency": "USD"}'
has green-2 70.00
payhub payment return "$spent" --return-id RT26002 --reason test
means '9c41b7aa-…' "$(eventually "$uuid" payhub payment receivables --tenant greenbank)"
block 'payment receivables' # It requests both alternatives, and the approver chooses the recovery.
approve "$(eventually "recover[a-z-]* ($uuid)" cat "$output")"
has green-2 0.00
