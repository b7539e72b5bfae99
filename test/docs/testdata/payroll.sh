terminal dev --temporary
block 'batch upload'
batch=$(eventually "approve-new-rows ($uuid)" cat "$output")
payhub batch preview "$batch" --wait --mark warning | grep PARTY_NOT_FOUND

means BATCH "$batch"
means ACTION '$(action) --by grace' # The page says to add --by.
block 'approve-new-rows'
has green-1 990.00
eventually 'COMPLETED' payhub batch show "$batch" --tenant greenbank

block 'batch retry'
grep 254708370001 results.csv
printed "$uuid"
