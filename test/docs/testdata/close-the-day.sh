away_from_midnight
terminal dev --temporary
deposit R1 green-1 300
printf 'Date,Reference,Amount,Currency,Balance\n%s,R1,300.00,USD,1300.00\n' "$today" >rail.csv
payhub reconcile --tenant greenbank --date "$today" --statement rail.csv
means 2026-05-31 "$today"
means 2026-05-01 "$today"
block 'day sign'
approve
test -s close.xlsx
rm journal.csv
block '--trial-balance'
grep 'rail:simrail.*300.00' journal.csv
grep 'rail:simrail.*1300.00' balance.csv
test -s ages.csv
