# One node with SQLite. payhub init only makes the key of the backups.
payhub init site --tenants greenbank --nodes 1
mv site/offline .
BACKUPS=$PWD/backups STREAMS=$PWD/streams DATA=$PWD/data NODE=0 NODES=1 FACTOR=1
STORE=$DATA/operations.db NEW_STORE=$PWD/rebuilt.db
start() {
  cat >payhub.yaml <<END
engine: {data: $DATA}
backup: {store: $BACKUPS, interval: 0s, archive: $1, recipients: [$(grep -ohE -m 1 'age1[a-z0-9]{50,}' site/node-0/payhub.yaml)]}
exporters:
  - {id: recovery, kind: file, dir: $STREAMS/node-0, mask: false, filter: {include: [usual, job_batch, journal, message_memory]}}
END
  terminal dev --config payhub.yaml
}
replace_store() {
  rm -f "$STORE"{,-wal,-shm}
  cp "$1" "$STORE"
}

start log
payhub audit key --config payhub.yaml >audit.pub
first=$(payout first 10)
means 'payhub exporter list' 'eventually "log-archive +ENABLED +1 +0 " payhub exporter list' # The page says to wait for that.
block 'exporter pause'
stop_servers
replace_store new.db
start log
payhub exporter resume operations-store
listed "$first"
stop_servers

rm -r "$DATA" "$BACKUPS" "$STREAMS"
start none
payhub audit key --config payhub.yaml >audit.pub
first=$(payout first 10)
payhub backup create
BACKUP=$(payhub backup list --from "$BACKUPS" | awk '/COMPLETED/ { print $1; exit }')
payout second 20
stop_servers
block '--old-data'
mv "$DATA.old"/operations.db* "$DATA"
block 'operations rewind'
block '$NEW_STORE'
replace_store "$NEW_STORE"
start none
listed "$first"
