# Alert rules for payhub. docs/guides/operate/alerts.md says what each means and what to do; the metrics are in docs/reference/metrics.md.
# Check after a change: promtool check rules payhub.rules.yml && promtool test rules payhub.rules.test.yml
groups:
  - name: payhub-payments
    rules:
      - alert: PaymentsInDoubt
        expr: 'max by (tenant) (payhub_payments_open{state="IN_DOUBT"}) > 0'
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} payments of {{ $labels.tenant }} are in doubt'
          description: 'Half of the money has moved, or a ledger has not said whether it has. payhub asks again by itself; what is still there after ten minutes waits for a person.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsindoubt
      - alert: PaymentsStuck
        expr: 'max by (tenant, state) (payhub_payments_open_oldest_seconds{state=~"RECEIVED|RESERVED"}) > 1800'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A payment of {{ $labels.tenant }} has been {{ $labels.state }} for {{ $value | humanizeDuration }}'
          description: 'A payment neither ends nor is in doubt. Most often a job has no worker, an incident waits, or an account system does not answer. In RESERVED the payer cannot use the money.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsstuck
      - alert: PaymentsAborted
        expr: 'sum by (tenant) (rate(payhub_payment_duration_seconds_count{state="ABORTED"}[10m])) / sum by (tenant) (rate(payhub_payment_duration_seconds_count[10m])) > 0.2 and sum by (tenant) (rate(payhub_payment_duration_seconds_count[10m])) > 0.05'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the payments of {{ $labels.tenant }} are aborted'
          description: 'No money is lost: an aborted payment moved none. But customers are turned away.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsaborted
      - alert: PaymentsSlow
        expr: 'histogram_quantile(0.95, sum by (tenant, le) (rate(payhub_payment_duration_seconds_bucket[10m]))) > 30'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '5% of the payments of {{ $labels.tenant }} take longer than {{ $value | humanizeDuration }}'
          description: 'Account systems or the scheme answer slowly, or workers are too few.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsslow
      - alert: PaymentAPIFails
        expr: 'sum by (endpoint) (rate(payhub_http_request_duration_seconds_count{code=~"5.."}[5m])) / sum by (endpoint) (rate(payhub_http_request_duration_seconds_count[5m])) > 0.02'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of the calls of {{ $labels.endpoint }} fail'
          description: 'Callers get 5xx. A caller that repeats with its own id pays once, whatever the answer was.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentapifails
      - alert: MessagesOrphaned
        expr: 'max(payhub_inbox_orphans) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} messages from outside wait for a person'
          description: 'A scheme or provider said something about a payment that nobody waits for any more, for instance that a payment went through which had been given up.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#messagesorphaned
      - alert: ReconciliationBreaks
        expr: 'max by (tenant) (payhub_reconciliation_open_breaks) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} reconciliation breaks of {{ $labels.tenant }} are open'
          description: 'The hub disagrees with the books of an account system, or with a statement.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#reconciliationbreaks
      - alert: ReconciliationOverdue
        expr: 'max by (tenant) (payhub_reconciliation_overdue) > 0'
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: 'The daily reconciliation of {{ $labels.tenant }} has no result'
          description: 'The scheduled run fails or has not finished, so breaks go unnoticed.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#reconciliationoverdue
  - name: payhub-engine
    rules:
      - alert: IncidentsOpen
        expr: 'max by (partition) (zeebe_pending_incidents_total) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} incidents wait on partition {{ $labels.partition }}'
          description: 'Process instances stand still until somebody has mended the cause.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#incidentsopen
      - alert: WorkRefused
        expr: 'sum by (partition) (rate(payhub_partition_refused_total[5m])) > 0'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Partition {{ $labels.partition }} refuses {{ $value | humanize }} commands per second'
          description: 'The engine gets more than it can do, or the disk is too full. Callers are told to try again; nothing that was accepted is lost.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#workrefused
      - alert: CommandsQuarantined
        expr: 'sum by (partition) (increase(payhub_partition_quarantined_total[1h])) > 0'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'The engine failed on a command of partition {{ $labels.partition }} and set it aside'
          description: 'A defect of payhub. The command had no effect, its caller got an error, all others go on.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#commandsquarantined
      - alert: JobsWithoutWorker
        expr: 'sum by (type) (increase(zeebe_job_events_total{action="created"}[15m])) > 0 unless sum by (type) (increase(zeebe_job_events_total{action="activated"}[15m])) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Nobody takes jobs of the type {{ $labels.type }}'
          description: 'Instances wait at this task: its connector is not running, or the type in the model has a typing error.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#jobswithoutworker
      - alert: ConnectorOutcomesUnknown
        expr: 'sum by (type) (rate(payhub_connector_job_duration_seconds_count{outcome="unknown"}[10m])) > 0.05'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Calls of {{ $labels.type }} end without an answer'
          description: 'An account system, a scheme or a provider takes requests and does not answer. payhub asks what became of them instead of repeating them.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#connectoroutcomesunknown
  - name: payhub-cluster
    rules:
      - alert: NodeDown
        expr: 'up{job="payhub"} == 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: 'A node is down, or its management listener cannot be reached. With a majority of each partition''s nodes up, payments go on.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#nodedown
      - alert: PartitionWithoutLeader
        expr: 'max by (partition) (payhub_partition_leads) == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Partition {{ $labels.partition }} has no leader'
          description: 'Nothing that belongs to this partition goes on: payments wait, and nothing is lost.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#partitionwithoutleader
      - alert: PartitionFailed
        expr: 'zeebe_health == -1'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'Partition {{ $labels.partition }} has failed on {{ $labels.instance }}'
          description: 'The disk gave an error. The node acknowledges nothing after that and ends.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#partitionfailed
      - alert: LeadersChange
        expr: 'max by (partition) (changes(payhub_partition_term[15m])) > 3'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Partition {{ $labels.partition }} had {{ $value }} elections in 15 minutes'
          description: 'Each costs some hundred milliseconds in which commands of the partition wait.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#leaderschange
      - alert: DiskFillsUp
        expr: 'payhub_disk_free_bytes < 2e9 or predict_linear(payhub_disk_free_bytes[1h], 4 * 3600) < 2.7e8'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk, now or in four hours'
          description: 'Below `engine.disk.minFreeMiB` the node refuses new work, until there is room again.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#diskfillsup
      - alert: LogSlow
        expr: 'payhub_log_sync_seconds > 0.1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A write to the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }}'
          description: 'Every step of a payment waits for the disk. In a cluster, partitions move to nodes with faster disks by themselves.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#logslow
      - alert: CertificateExpires
        expr: 'payhub_certificate_expiry_timestamp_seconds - time() < 14 * 86400'
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The certificate for {{ $labels.use }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          description: 'After that nobody connects any more.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#certificateexpires
      - alert: BackupOld
        expr: 'time() - max(payhub_backup_newest_timestamp_seconds) > 26 * 3600'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The newest backup is {{ $value | humanizeDuration }} old'
          description: 'With `backup.interval` of a day or less there should be a newer one.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#backupold
  - name: payhub-exporters
    rules:
      - alert: ExporterFails
        expr: 'max by (exporter, partition) (payhub_exporter_failing) > 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter {{ $labels.exporter }} does not get on at partition {{ $labels.partition }}'
          description: 'Its target refuses records or cannot be reached. Payments go on. It tries again by itself and goes on where it stopped: nothing is left out.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exporterfails
      - alert: ExporterGivenUp
        expr: 'max by (exporter) (payhub_exporter_given_up) > 0'
        labels:
          severity: critical
        annotations:
          summary: 'The exporter {{ $labels.exporter }} was given up, and gets nothing'
          description: 'The log kept for it had nearly filled a disk, and payments go on. Its target lacks records, and more with each payment until somebody enables it again.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exportergivenup
      - alert: ExporterBehind
        expr: 'max by (exporter, partition) (payhub_exporter_lag_seconds) > 60'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter {{ $labels.exporter }} is {{ $value | humanizeDuration }} behind at partition {{ $labels.partition }}'
          description: 'Lists, consumers and dashboards that read it show the past. Its target is too slow, or down.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exporterbehind
      - alert: OperationsStoreDown
        expr: 'payhub_operations_store_up == 0'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The operations store of {{ $labels.instance }} does not answer'
          description: 'Lists and the console have no answers. Payments go on, and `GET /channel/transfer/{id}` tells their state.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#operationsstoredown
      - alert: OperationsStoreIncomplete
        expr: 'max by (partition) (payhub_operations_missing_records) > 0'
        labels:
          severity: warning
        annotations:
          summary: 'Lists miss {{ $value }} records of partition {{ $labels.partition }}'
          description: 'Kafka had lost or deleted them before the operations store had read them. Payments are right; lists and the console miss some, or show an older state.'
          runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#operationsstoreincomplete
