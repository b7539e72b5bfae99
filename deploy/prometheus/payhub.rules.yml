# Alert rules for payhub. The metrics are in docs/reference/metrics.md.
# The runbook docs/guides/operate/alerts.md is generated from the annotation "action": go test -tags tidy ./test/tidy -run TestHouse -update
# Check after a change: promtool check rules payhub.rules.yml && promtool test rules payhub.rules.test.yml
groups:
  - name: payhub-payments
    rules:
      - alert: PaymentsInDoubt
        # The gauge is absent while the operations store is down, which must not restart the ten minutes.
        expr: 'max by (tenant) (payhub_payments_open{state="IN_DOUBT"} or (last_over_time(payhub_payments_open{state="IN_DOUBT"}[1h]) and on () max(payhub_operations_store_up) == 0 and on (tenant) ALERTS{alertname="PaymentsInDoubt"})) > 0'
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} payments of {{ $labels.tenant }} are in doubt'
          description: 'Automatic queries have not resolved these payments for ten minutes. An operator must decide.'
          action: |-
            Run `payhub work list --kind doubts`. Look up each open operation's reference at its account system or provider, and
            [decide](https://github.com/payhub/payhub/blob/main/docs/concepts/payment-lifecycle.md#operator-decisions) its outcome.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsindoubt
      - alert: PaymentsStuck
        expr: 'max by (tenant, state) (payhub_payments_open_oldest_seconds{state=~"RECEIVED|RESERVED"}) > 1800'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A payment of {{ $labels.tenant }} has been {{ $labels.state }} for {{ $value | humanizeDuration }}'
          description: 'Look for a job without a worker, an incident or an unresponsive account system. In RESERVED the funds are on hold.'
          action: |-
            `payhub payment show ID` shows where the payment waits. Then check `payhub incident list`, `payhub job list` and `payhub place list`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsstuck
      - alert: PaymentsAborted
        expr: 'sum by (tenant) (rate(payhub_payment_duration_seconds_count{state="ABORTED"}[10m])) / sum by (tenant) (rate(payhub_payment_duration_seconds_count[10m])) > 0.2 and sum by (tenant) (rate(payhub_payment_duration_seconds_count[10m])) > 0.05'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the payments of {{ $labels.tenant }} are aborted'
          description: 'Many payments fail. No money has moved for them.'
          action: |-
            Look for a common reason in `payhub payment list --state ABORTED`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsaborted
      - alert: PaymentsSlow
        expr: 'histogram_quantile(0.95, sum by (tenant, le) (rate(payhub_payment_duration_seconds_bucket[10m]))) > 30'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The p95 payment duration of {{ $labels.tenant }} is {{ $value | humanizeDuration }}'
          description: 'Account systems or the scheme respond slowly, or there are too few workers.'
          action: |-
            Find the slowest job type on the dashboard *payhub payments*. If its jobs wait for a worker, start more connectors.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsslow
      - alert: PaymentAPIFails
        # The five minutes outlast an outage, so the alert does not begin once all requests of the last scrape have succeeded.
        expr: >-
          sum by (endpoint) (rate(payhub_http_request_duration_seconds_count{code=~"5.."}[5m]))
            / sum by (endpoint) (rate(payhub_http_request_duration_seconds_count[5m])) > 0.02
          and sum by (endpoint) (increase(payhub_http_request_duration_seconds_count{code=~"5.."}[5m])) > 2
          unless (
            sum by (endpoint) (irate(payhub_http_request_duration_seconds_count{code=~"5.."}[5m]))
              / sum by (endpoint) (irate(payhub_http_request_duration_seconds_count[5m])) == 0
            unless on (endpoint) ALERTS{alertname="PaymentAPIFails", alertstate="firing"}
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of the calls of {{ $labels.endpoint }} fail'
          description: 'Clients get 5xx. Retrying with the same idempotency key is safe. Places that are down:{{ range query "max by (place) (max_over_time(payhub_place_down[5m])) > 0" | sortByLabel "place" }} {{ .Labels.place }}{{ else }} none{{ end }}.'
          action: |-
            If the alert names an account system or a rail, see [PlaceDown](https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#placedown). For any other 503, check `/health/ready` and the cluster's alerts.
            For any other status, read the node's log.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentapifails
      - alert: MessagesOrphaned
        expr: 'max(payhub_inbox_orphans) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} inbound messages are in the exception queue'
          description: 'A message matches no waiting payment, for example a success after a timeout.'
          action: |-
            Resolve each [message](https://github.com/payhub/payhub/blob/main/docs/concepts/payment-lifecycle.md#inbound-messages) in `payhub work list --kind exceptions`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#messagesorphaned
      - alert: WorkOverdue
        expr: 'max by (kind) (payhub_work_oldest_seconds) > 86400'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The oldest item of the kind {{ $labels.kind }} has waited for {{ $value | humanizeDuration }}'
          description: 'It needs an operator or an approver. `payhub work list` shows what can be done.'
          action: |-
            Run `payhub work list --kind KIND`, and [take one of the item's offers](https://github.com/payhub/payhub/blob/main/docs/guides/operate/work.md).
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#workoverdue
      - alert: WebhookFailing
        expr: 'max(payhub_work_items{kind="webhooks"}) > 0'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The events of {{ $value }} webhooks do not arrive'
          description: 'An event is dropped after three days. `payhub work list --kind webhooks` names them.'
          action: |-
            `payhub work list --kind webhooks` names each webhook that is paused, or whose receiver has not accepted an event for five minutes.
            `payhub_work_oldest_seconds{kind="webhooks"}` is the age of the oldest such event, which is dropped after three days. Notify the webhook's creator, or
            disable the webhook. Its creator can read what was dropped from [the feed](https://github.com/payhub/payhub/blob/main/docs/guides/integrate/webhooks.md).
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#webhookfailing
      - alert: ReconciliationBreaks
        expr: 'max by (tenant) (payhub_reconciliation_open_breaks) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} reconciliation breaks of {{ $labels.tenant }} are open'
          description: 'The hub disagrees with the books of an account system, or with a statement.'
          action: |-
            Resolve each [break](https://github.com/payhub/payhub/blob/main/docs/guides/operate/reconcile.md#breaks) in `payhub work list --kind breaks`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#reconciliationbreaks
      - alert: ReconciliationOverdue
        expr: 'max by (tenant) (payhub_reconciliation_overdue) > 0'
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: 'The daily reconciliation of {{ $labels.tenant }} has no result'
          description: 'The scheduled run fails or has not finished, so breaks go unnoticed.'
          action: |-
            `GET /api/v1/reconciliations?state=FAILED` has the error. Fix its cause, and then run `payhub reconcile`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#reconciliationoverdue
      - alert: PlaceDown
        # A place that fails most requests is up for a moment after each success.
        expr: 'max by (tenant, place) (avg_over_time(payhub_place_down[2m])) >= 0.5'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The account system or rail {{ $labels.place }} is down'
          description: 'Its payments wait, and new ones that have no other way are rejected.'
          action: |-
            1. Look at `payhub_place_down` by instance. If only some nodes report it, check their network and credentials.
            2. Run `payhub place list` against such a node, which shows the last error.
            3. Fix the cause, or contact the provider. Waiting payments continue by themselves, so do not submit them again.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#placedown
      - alert: LedgerStopped
        expr: 'max by (tenant) (payhub_ledger_stopped) > 0'
        labels:
          severity: critical
        annotations:
          summary: 'The ledger of {{ $labels.tenant }} is stopped'
          description: 'It lacks postings that it has confirmed, or that cannot be ruled out after a restart. Its payments wait.'
          action: |-
            A built-in ledger has lost postings that it had confirmed, or its database has restarted and payhub cannot rule out such a loss. Its payments wait.
            `payhub doctor` says which case it is. [Repair the ledger](https://github.com/payhub/payhub/blob/main/docs/guides/operate/ledger-accounts.md#a-ledger-that-was-set-back).
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#ledgerstopped
      - alert: PlaceBacklogOld
        # A payment leaves the backlog for a moment whenever it is polled.
        expr: 'max by (tenant, place) (max_over_time(payhub_place_oldest_waiting_seconds[1m])) > 600'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A payment that waits for {{ $labels.place }} is {{ $value | humanizeDuration }} old'
          description: 'The place is down, paused, slow or short of float, or its address has changed.'
          action: |-
            The payment is aborted if it [expires](https://github.com/payhub/payhub/blob/main/docs/concepts/places.md#expiry). Run `payhub place list`:

            - If it shows `down` or `paused`, see [PlaceDown](https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#placedown) or [RailPaused](https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#railpaused).
            - After an error about funds or a permission, top up the float or have the permission granted. Then run `payhub rail resume`.
            - If it shows "configured as another system", restore the address. If the system has really moved, run `payhub place confirm-move`.
            - If it shows `up` and no recent error, the place is too slow. Raise `hub.maxJobs` or the rail's `limits` if the provider allows it.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#placebacklogold
      - alert: RailPaused
        expr: 'max by (tenant, rail) (payhub_rail_paused) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The rail {{ $labels.rail }} of {{ $labels.tenant }} is paused'
          description: 'Its payouts wait until an operator resumes it.'
          action: |-
            `payhub rail list` has the reason. Fix the cause, and then run `payhub rail resume`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#railpaused
      - alert: RailBalanceLow
        expr: 'max by (tenant, rail) (payhub_rail_balance_low) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The rail {{ $labels.rail }} of {{ $labels.tenant }} is low on float'
          description: 'Its payouts stop when the float is empty.'
          action: |-
            Top up the float at the provider.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#railbalancelow
      - alert: DebitCapReached
        expr: 'sum by (tenant) (increase(payhub_mojaloop_debit_cap_rejections_total[10m])) > 0'
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.tenant }} has reached its net debit cap at the Mojaloop scheme'
          description: 'The switch rejects outgoing payments until the position is settled or funded.'
          action: |-
            Have the treasury fund the settlement account, or ask the scheme to raise the cap. Then run `payhub rail resume`, so that the waiting payouts are sent at once.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#debitcapreached
      - alert: SigningKeyFails
        expr: 'payhub_mojaloop_signing_key_failing > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} cannot check or rotate the JWS key of {{ $labels.tenant }}'
          description: 'If the scheme has another key than the node, peers reject its messages.'
          action: |-
            `payhub doctor` names the cause. Meanwhile the node signs with the last [key](https://github.com/payhub/payhub/blob/main/docs/guides/integrate/mojaloop.md#rotate-your-jws-key) that it knows.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#signingkeyfails
  - name: payhub-engine
    rules:
      - alert: IncidentsOpen
        expr: 'max by (partition) (zeebe_pending_incidents_total) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} incidents are open on partition {{ $labels.partition }}'
          description: 'Process instances are stopped until an operator resolves their incidents.'
          action: |-
            `payhub incident list` shows the causes. Fix and [resolve](https://github.com/payhub/payhub/blob/main/docs/guides/operate/work.md#resolve-an-incident) each one.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#incidentsopen
      - alert: WorkRefused
        # Shedding a short burst is normal, and callers retry.
        expr: 'sum by (partition) (rate(payhub_partition_refused_total[5m])) > 0.05 * sum by (partition) (rate(payhub_partition_commands_total[5m]))'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Partition {{ $labels.partition }} rejects {{ $value | humanize }} commands per second'
          description: 'The engine is overloaded or the disk is nearly full. Accepted work is safe.'
          action: |-
            If `payhub_disk_free_bytes` is below `engine.disk.minFreeMiB`, free disk space. Otherwise reduce the load or [scale out](https://github.com/payhub/payhub/blob/main/docs/guides/operate/sizing.md).
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#workrefused
      - alert: CommandsQuarantined
        expr: 'sum by (partition) (increase(payhub_partition_quarantined_total[1h])) > 0'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'A command on partition {{ $labels.partition }} was quarantined'
          description: 'A command hit a bug in payhub and had no effect. Other commands continue.'
          action: |-
            Report the stack trace that follows *deciding made the engine fail* in the log. Cancel the affected instance, or continue it after an upgrade.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#commandsquarantined
      - alert: JobsWithoutWorker
        expr: 'sum by (type) (increase(zeebe_job_events_total{action="created"}[15m])) > 0 unless sum by (type) (increase(zeebe_job_events_total{action="activated"}[15m])) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'No worker activates jobs of type {{ $labels.type }}'
          description: 'The connector is not running, or the job type in the model is misspelled.'
          action: |-
            Start the connector for that job type. `payhub lint FILE` finds misspelt types.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#jobswithoutworker
      - alert: ConnectorOutcomesUnknown
        expr: 'sum by (type) (rate(payhub_connector_job_duration_seconds_count{outcome="unknown"}[10m])) > 0.05'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Calls of {{ $labels.type }} get no response'
          description: 'An external system accepts requests but does not respond. payhub is polling for their outcomes.'
          action: |-
            Contact the operator of the system that does not respond.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#connectoroutcomesunknown
  - name: payhub-cluster
    rules:
      - alert: NodeDown
        expr: 'up{job="payhub"} == 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} is unreachable'
          description: 'The node or its management listener is down. Payments continue while each partition has a quorum.'
          action: |-
            Read the node's log, and restart it.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#nodedown
      - alert: NodePaused
        expr: 'payhub_node_paused{activity!="compaction"} > 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'An administrator has paused {{ $labels.activity }} on {{ $labels.instance }}'
          description: 'A pause lasts until it is resumed, even across restarts.'
          action: |-
            `payhub doctor` names the request that ends the [pause](https://github.com/payhub/payhub/blob/main/docs/guides/operate/cluster.md#pause). The audit stream names the administrator who began it.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#nodepaused
      - alert: PartitionWithoutLeader
        expr: 'max by (partition) (payhub_partition_leads) == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Partition {{ $labels.partition }} has no leader'
          description: 'Payments on this partition are waiting. Nothing is lost.'
          action: |-
            Restart the nodes that `payhub cluster status` lists as missing. If they are lost, [recover](https://github.com/payhub/payhub/blob/main/docs/guides/operate/backup.md#recover-from-the-loss-of-a-region) or
            [repair](https://github.com/payhub/payhub/blob/main/docs/guides/operate/backup.md#repair-a-partition) the cluster.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#partitionwithoutleader
      - alert: PartitionFailed
        expr: 'zeebe_health == -1'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'Partition {{ $labels.partition }} has failed on {{ $labels.instance }}'
          description: 'The node stopped acknowledging writes and exits after a disk error.'
          action: |-
            Check `dmesg`, and restart the node. If its files are corrupt, [repair the partition](https://github.com/payhub/payhub/blob/main/docs/guides/operate/backup.md#repair-a-partition).
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#partitionfailed
      - alert: ReplicaBehind
        expr: 'payhub_partition_replica_lag_entries > 1000'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The replica of partition {{ $labels.partition }} on {{ $labels.instance }} lacks {{ $value }} entries'
          description: 'If another replica fails, payments on this partition wait until this one has caught up.'
          action: |-
            `payhub topology` shows the replica as unhealthy. Check its node's disk and its link to the leader, and stop no other node until it has caught up.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#replicabehind
      - alert: LeadersChange
        expr: 'max by (partition) (changes(payhub_partition_term[15m])) > 3'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Partition {{ $labels.partition }} had {{ $value }} elections in 15 minutes'
          description: 'Each election stalls the partition for a few hundred milliseconds.'
          action: |-
            Check for slow disks (`payhub_log_sync_seconds`), CPU starvation and packet loss. On links with a high latency, raise `engine.heartbeat`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#leaderschange
      - alert: DiskFillsUp
        expr: 'payhub_disk_free_bytes < 2e9 or (payhub_disk_free_bytes and predict_linear(payhub_disk_free_bytes[1h], 4 * 3600) < 2.7e8)'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk'
          description: 'The disk is nearly full, or will be within four hours. Below `engine.disk.minFreeMiB` the node rejects new work.'
          action: |-
            If `payhub_log_disk_bytes` is growing, an [exporter is behind](https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exporterbehind). Otherwise add disk space.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#diskfillsup
      - alert: LogSlow
        expr: 'payhub_log_sync_seconds > 0.1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A write to the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }}'
          description: 'Every step of a payment waits for the disk. In a cluster, leadership moves to faster nodes automatically.'
          action: |-
            Check the disk for other writers and for a limit on IOPS.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#logslow
      - alert: CertificateExpires
        expr: 'payhub_certificate_expiry_timestamp_seconds - time() < 14 * 86400'
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The certificate for {{ $labels.use }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          description: 'New connections will fail once it expires.'
          action: |-
            [Replace the certificate](https://github.com/payhub/payhub/blob/main/docs/guides/operate/security.md), which needs no restart. If the label `use` starts with `peer`, the other system's operator has to renew it.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#certificateexpires
      - alert: APIKeyExpires
        expr: 'min by (client) (payhub_api_key_expiry_timestamp_seconds) - time() < 14 * 86400'
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The API key of {{ $labels.client }} expires in {{ $value | humanizeDuration }}'
          description: 'Its requests get 401 once it expires.'
          action: |-
            [Create the key's successor](https://github.com/payhub/payhub/blob/main/docs/guides/operate/access-control.md), and then revoke the old key.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#apikeyexpires
      - alert: SettingsDiffer
        expr: 'max(payhub_settings_fingerprint) != min(payhub_settings_fingerprint)'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The nodes run different settings of the tenants'
          description: 'Equal payments can get different fees, limits and routes.'
          action: |-
            `payhub_settings_fingerprint` shows which nodes differ. [Apply one version](https://github.com/payhub/payhub/blob/main/docs/guides/operate/cluster.md#change-settings) to all of them.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#settingsdiffer
      - alert: SettingsNotInForce
        expr: 'payhub_settings_problems > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Some settings are not in force on {{ $labels.instance }}'
          description: 'The node needs a restart, has an invalid file, or cannot use the applied settings.'
          action: |-
            `payhub doctor` names the cause. A node that cannot use the applied settings [rejects new payments](https://github.com/payhub/payhub/blob/main/docs/guides/operate/cluster.md#settings-that-differ-or-fail-to-apply).
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#settingsnotinforce
      - alert: ClockAhead
        expr: 'payhub_clock_ahead_seconds > 60 or payhub_clock_jumped > 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The clock of {{ $labels.instance }} has jumped, or a partition is ahead of it'
          description: 'A partition whose time is ahead makes scheduled payments early, and lets others expire early.'
          action: |-
            Correct every node's clock with NTP. If `payhub doctor` reports that the node ignores the jump, no partition was affected.

            Otherwise a partition has followed the wrong clock, and its time never goes back. It runs a tenth slower until the clock has caught up. Until then,
            ask callers for a later `expiresAt`, and expect scheduled payments to start early.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#clockahead
      - alert: BackupOld
        expr: 'time() - max(payhub_backup_newest_timestamp_seconds != 0) > 26 * 3600'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The newest backup is {{ $value | humanizeDuration }} old'
          description: 'With `backup.interval` of a day or less there should be a newer one.'
          action: |-
            `payhub backup list` shows why the recent [backups](https://github.com/payhub/payhub/blob/main/docs/guides/operate/backup.md) have failed.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#backupold
      - alert: BackupMissing
        expr: 'max(payhub_backup_newest_timestamp_seconds) == 0'
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: 'No complete backup is known'
          description: 'No backup has completed, or the backup store cannot be read.'
          action: |-
            The hub cannot be restored. Fix the error that `payhub backup list` shows, and run `payhub backup create`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#backupmissing
      - alert: BackupDamaged
        # A new backup follows within minutes, so the alert stays for an hour, also across a restart.
        expr: 'time() - max(max_over_time(payhub_backup_damage_timestamp_seconds[1h]) != 0) < 3600'
        labels:
          severity: critical
        annotations:
          summary: 'The backup store has lost or altered an object'
          description: 'With `backup.interval` the hub takes a new backup. `payhub doctor` names the damage.'
          action: |-
            1. Run `payhub doctor`, which names the damage. The finding `restore` means that a restore would fail now, so run `payhub backup create` unless
               a backup is under way. After that, the node reports `past-damage` for a day, or until it restarts.
            2. Find the cause, such as a lifecycle rule, a failing disk, or nodes that do not share one store.
            3. Put a lost segment back if you have a copy. No drill, `audit export` or rebuild of the operations store crosses its gap, so otherwise keep a copy of
               the operations store from after the gap.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#backupdamaged
      - alert: RestoreUnverified
        # Without the archive, a restore ends at its backup.
        expr: 'time() - max(payhub_restore_verified_timestamp_seconds) > 900 and on () payhub_exporter_lag_seconds{exporter="log-archive"}'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'No restore of the last 15 minutes is verified'
          description: 'The backup or the archive is missing, damaged, behind or unreadable.'
          action: |-
            `payhub doctor` shows whether the store is damaged, behind or unreadable. If it is none of these, the [verification](https://github.com/payhub/payhub/blob/main/docs/guides/operate/backup.md#verification) is slower
            than the archive grows: check the store's latency. A new backup shortens what must be verified.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#restoreunverified
      - alert: PeriodicJobOverdue
        expr: 'payhub_periodic_job_overdue > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The job {{ $labels.periodic_job }} is overdue on {{ $labels.instance }}'
          description: 'It fails or does not end. `payhub doctor` shows its error.'
          action: |-
            `payhub doctor` names the job and its error. A job that fails is repeated within a minute, and holds up no other. The leader of partition 1 takes and
            expires backups. `waiting-returns` books the returns of payments whose flow still runs. `rail-check` reads balances and finds lost incoming payments.
            `store-comparison` stops an engine that was set back, `operations-store-heartbeat` notices lost commits, and `replica-comparison` finds damage.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#periodicjoboverdue
      - alert: ArchiveBehind
        expr: 'max by (partition) (payhub_exporter_lag_seconds{exporter="log-archive"}) > 30'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'The archive of partition {{ $labels.partition }} is {{ $value | humanizeDuration }} behind'
          description: 'Payments continue, but a restore would lose that time.'
          action: |-
            `payhub exporter list` shows the error of `log-archive`. Repair the backup store, and the archive catches up.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#archivebehind
  - name: payhub-exporters
    rules:
      - alert: ExporterFails
        expr: 'max by (exporter, partition) (payhub_exporter_failing) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter {{ $labels.exporter }} is failing on partition {{ $labels.partition }}'
          description: 'The destination is unreachable or rejects records. Payments continue, and the exporter retries without loss.'
          action: |-
            The node's log has the destination's error. Fix it soon, because the engine's log grows meanwhile.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exporterfails
      - alert: ExporterGivenUp
        expr: 'max by (exporter) (payhub_exporter_given_up) > 0'
        labels:
          severity: critical
        annotations:
          summary: 'The exporter {{ $labels.exporter }} was dropped to save the disk'
          description: 'Its retained log nearly filled a disk. The destination misses records until the exporter is enabled again.'
          action: |-
            Fix the destination, and then run `payhub exporter enable NAME`.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exportergivenup
      - alert: AuditRecordsLost
        expr: 'time() - max by (exporter) (max_over_time(payhub_exporter_loss_timestamp_seconds[1h])) < 3600'
        labels:
          severity: critical
        annotations:
          summary: 'The destination of the exporter {{ $labels.exporter }} has lost records'
          description: 'A Kafka topic was deleted or truncated. The exporter continues with new records.'
          action: |-
            Find out who deleted the topic, and [fill the gap](https://github.com/payhub/payhub/blob/main/docs/guides/integrate/audit.md#fill-a-gap). On the node that noticed it, `payhub doctor` names the topic as
            `audit-gap` for a day, or until that node restarts.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#auditrecordslost
      - alert: ExporterBehind
        expr: 'max by (exporter, partition) (payhub_exporter_lag_seconds) > 60'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter {{ $labels.exporter }} is {{ $value | humanizeDuration }} behind at partition {{ $labels.partition }}'
          description: 'The destination is slow or down, so its consumers see stale data.'
          action: |-
            Add capacity at the destination, or export fewer record types.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exporterbehind
      - alert: OperationsStoreDown
        expr: 'payhub_operations_store_up == 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The operations store of {{ $labels.instance }} is unreachable'
          description: 'Lists and the console are unavailable. Payments and status reads continue.'
          action: |-
            Bring the database back, and the store catches up.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#operationsstoredown
      - alert: OperationsStoreIncomplete
        expr: 'max by (partition) (payhub_operations_missing_records) > 0'
        labels:
          severity: warning
        annotations:
          summary: 'Lists miss {{ $value }} records of partition {{ $labels.partition }}'
          description: 'The operations store lacks records that Kafka or the log no longer has. Lists may be incomplete or stale; payments are not affected.'
          action: |-
            [Rebuild the store](https://github.com/payhub/payhub/blob/main/docs/guides/operate/cluster.md#failover). To prevent a repeat, replicate PostgreSQL synchronously, or raise the retention of the Kafka topics
            that fill the store.
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#operationsstoreincomplete
