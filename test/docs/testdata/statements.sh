away_from_midnight
terminal dev --temporary --hub.tenants '[{id: greenbank, rails: [{id: acme, kind: simulated, incomingKeys: [dev]}]}]'
payhub account open euro-1 --tenant greenbank --holder Test --currency EUR --alias ACCOUNT_ID:euro-1 --reason test --watch
RAIL=acme CURRENCY=EUR deposit R1 euro-1 50
printf 'Beleg,Soll,Haben\nR1,,50.00\n' >acme.csv
means 2026-05-31 "$today"
block '--preview'
printed '50.00 EUR +R1'
block '--save-layout'
printed CLEAN
payhub reconcile --tenant greenbank --date "$today" --statement acme.csv
