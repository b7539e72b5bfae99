away_from_midnight
terminal dev --temporary --operations.fourEyes '[accept-statement, withdraw-statement]'
# The exit code is 1 for a file that awaits an approval. The script then accepts the run, which fails if there is none.
payhub() { command payhub "$@" || [[ $1 == reconcile && $? == 1 ]]; }
statement() { printf '%s\n' Date,Reference,Description,Amount,Currency "${@/#/$today,}"; }
break_of() { eventually "([0-9a-f]{32}) +OPEN[^"$'\n'"]* $1 " payhub break list --tenant greenbank; }
run_of() { eventually "([a-z-]*$uuid) [^"$'\n'"]*$1" payhub statement list --tenant greenbank; }
means 2026-05-31 "$today"
means ACTION '$(action) --by grace' # The page says to add --by.

deposit R1 green-1 200
statement R1,Deposit,200.00,USD X1,Unknown,-7.00,USD >mpesa.csv
block 'mpesa.csv'
means RUN "$(eventually "statement accept ($uuid)" cat "$output")"
block 'statement accept'
break_of X1

three=$(deposit D1 green-1 50),$(deposit D2 green-1 50),$(deposit D3 green-1 50)
deposit R2 green-1 33
statement R1,Deposit,200.00,USD X2,Stamp,-5.00,USD X3,Three,148.50,USD X4,Cut,33.00,USD >corrected.csv
means '0b6e…' "$(run_of mpesa.csv)"
block 'statement withdraw'
approve
act statement accept "$(run_of corrected.csv)"

means '3f9a…' "$(break_of X2)"
block '--as charge'
eventually ': DONE' payhub action show "$(action)"

means '9d04…' "$(break_of X3)"
means '6f2d…,81aa…,c3e0…' "$three"
block '--charge 1.50'
approve

means '3f9a…' "$(break_of X4)"
block '--suggested'
approve
