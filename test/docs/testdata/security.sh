block 'openssl req -x509'
openssl verify -CAfile ca.crt -purpose sslclient -verify_hostname node-2.payhub node-2.crt
cp node-0.crt operator.crt
cp node-0.key operator.key
means 'pkcs12 -export' 'pkcs12 -export -passout pass:secret' # A user types the password.
block 'pkcs12'
openssl pkcs12 -in operator.p12 -passin pass:secret -nokeys | grep 'payhub operator'
