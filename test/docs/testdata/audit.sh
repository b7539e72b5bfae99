cat >payhub.yaml <<END
engine: {data: $PWD/data}
exporters: [{kind: file, dir: $PWD/audit}]
END
terminal dev --config payhub.yaml
payout wage 10
means /var/lib/payhub/audit audit
means node0:9600,node1:9600,node2:9600 127.0.0.1:9600
block 'audit key'
printed complete
