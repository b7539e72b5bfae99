terminal dev --temporary --keys
API_KEY=$(eventually 'phk_[^[:space:]]+' cat dev.log)
shop=127.0.0.1:9000
python3 -u -c '
import http.server, sys
class Shop(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.path, self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(204)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Shop).serve_forever()' "${shop#*:}" >shop.log 2>&1 &
pay() {
  api /v1/payments -H "Authorization: Bearer $API_KEY" -H "Idempotency-Key: $1" --json '{"amount": "1", "currency": "USD",
    "from": {"type": "MSISDN", "id": "27710101999"}, "to": {"type": "ACCOUNT_ID", "id": "green-shop", "institution": "greenbank"}}'
}
CURSOR=$(api /v1/events -H "Authorization: Bearer $API_KEY" | field next)

means https://shop.example/payhub "http://$shop/webhook"
block '/v1/webhooks'
printed '"secret":"whsec_'
pay first
eventually '/webhook .*payment.committed' cat shop.log

block '/v1/events'
printed payment.committed

means https://hub.example "$hub"
block 'webhook listen' &
pay_and_read() { pay "later-$SECONDS" >/dev/null && cat shop.log; } # The command skips the events before its first poll.
eventually '/payhub .*payment.committed' pay_and_read
