terminal dev --temporary --keys
status() { curl -s -o /dev/null -w '%{http_code}' "$hub/v1/payments" -H "Authorization: Bearer $1"; }
means 'payhub apikey rotate shop --tenant' 'approve; payhub apikey rotate shop --tenant' # A key is valid once an approver has agreed.
block '--account ACCOUNT_ID/green-shop'
approve
key=$(grep -E '^phk_[^ ]+$' "$output" | tail -n 1)
eventually 200 status "$key"

block 'rotate shop --overlap'
test "$(grep -o sha256 keys.json | wc -l)" = 2

scheduled=$(api /v1/payments -H "Authorization: Bearer $key" -H 'Idempotency-Key: later' --json '{"amount": "1", "currency": "USD",
  "from": {"type": "ACCOUNT_ID", "id": "green-shop"}, "to": {"type": "MSISDN", "id": "27713803912", "institution": "bluebank"},
  "executeAt": "'"$(date -u -d tomorrow +%FT%TZ)"'"}' | field id)
eventually "$scheduled" payhub apikey leftovers shop --tenant greenbank
block 'apikey revoke'
eventually ABORTED payhub payment show "$scheduled"
eventually 401 status "$key"
