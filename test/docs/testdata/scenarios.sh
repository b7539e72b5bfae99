in_terminals
block 'payhub sim fineract'
printed COMMITTED
curl -fsS http://127.0.0.1:4400/sim/trace | grep fineract/create
stop_servers

command payhub sim rail mpesa >sim.log 2>&1 &
curl -fs --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:4400/sim/faults
block 'connection-refused'
curl -fsS http://127.0.0.1:4400/sim/faults | grep connection-refused
stop_servers

block 'scheme: mojaloop'
printed COMMITTED
block '/peers/payerpeer/payments'
has green-1 995.00
