bank=127.0.0.1:8090
means "--port 8090" "--port ${bank#*:}"
mailbox() { curl -fs --retry 60 --retry-delay 1 --retry-all-errors "http://$bank/_mock/mailbox?leave"; }
block 'venv bank'
mailbox
yaml 1 >bank.yaml
terminal dev --temporary --config bank.yaml
block 'batch upload'
batch=$(eventually "approve-new-rows ($uuid)" cat "$output")

means BATCH "$batch"
means ACTION '$(action)'
block 'approve-new-rows'
eventually 'NL84MOCK0000000003.*ABORTED' payhub batch result "$batch"
block '_mock/advance'
eventually COMMITTED payhub batch result "$batch"
has payroll 90.00

# The same payroll, at a bank that has only a portal. The mock plays the portal.
stop_servers
bank/bin/mock-bank --host 127.0.0.1 --port "${bank#*:}" --quiet &
mailbox
sed -i 's/https: .*/portal: true/' bank.yaml
terminal dev --temporary --config bank.yaml
block 'batch upload'
batch=$(eventually "approve-new-rows ($uuid)" cat "$output")
act batch approve-new-rows "$batch" --tenant greenbank
means ' ID ' " $(eventually '(S[0-9A-Z]+) [^'$'\n'']*SEALED' payhub submission list) "
portal() {
  curl -fsS http://127.0.0.1:8090/payments -H 'Content-Type: application/xml' --data-binary @payroll.xml
  curl -fsS "http://127.0.0.1:8090/_mock/mailbox/$(mailbox | field 0 id)" >status.xml
}
means 'payhub submission upload' 'portal; payhub submission upload'
block 'submission download'
eventually 'NL84MOCK0000000003.*ABORTED' payhub batch result "$batch"
