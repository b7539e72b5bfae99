#!/bin/sh
# Makes the keys and the signatures of this folder with openssl alone.
set -eu
cd "$(dirname "$0")"
body='{"amount":{"amount":"10.50","currency":"USD"}}'
printf %s "$body" >body.json

openssl genpkey -quiet -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out rsa.key
openssl req -x509 -new -key rsa.key -subj /CN=greenbank -days 36500 -out rsa.crt
openssl genpkey -quiet -algorithm ED25519 -out ed25519.key
openssl pkey -in ed25519.key -pubout -out ed25519.pub

# phee-v1: X-BatchID:X-CorrelationID:Platform-TenantId:body, SHA3-256 in hexadecimal, private key, Base64.
printf 'batch-1:c-1:greenbank:%s' "$body" | openssl dgst -sha3-256 -r | cut -d' ' -f1 | tr -d '\n' >digest
openssl pkeyutl -sign -inkey rsa.key -pkeyopt rsa_padding_mode:pkcs1 -in digest | base64 -w0 >phee-v1.sig

# jws: BASE64URL(header) "." body, detached.
url() { base64 -w0 | tr '+/' '-_' | tr -d '='; }
for alg in RS256 EdDSA; do
  printf '{"alg":"%s","b64":false,"crit":["b64"],"method":"POST","path":"/channel/transfer","headers":{"date":"Fri, 02 Jan 2026 03:04:05 GMT","platform-tenantid":"greenbank","x-correlationid":"c-1"}}' $alg | url >header
  printf '%s.%s' "$(cat header)" "$body" >input
  if [ $alg = RS256 ]; then openssl dgst -sha256 -sign rsa.key -out sig input; else openssl pkeyutl -sign -inkey ed25519.key -rawin -in input -out sig; fi
  printf '%s..%s' "$(cat header)" "$(url <sig)" >jws-$alg.sig
done
rm -f digest header input sig rsa.key ed25519.key # only what verifies is kept
