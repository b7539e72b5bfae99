# Unit tests of the alert rules: promtool test rules payhub.rules.test.yml
rule_files: [payhub.rules.yml]
evaluation_interval: 1m
tests:
  - name: a healthy hub fires no alert
    interval: 1m
    input_series:
      - {series: 'up{job="payhub", instance="a"}', values: '1x60'}
      - {series: 'payhub_partition_leads{partition="1", instance="a"}', values: '1x60'}
      - {series: 'payhub_partition_leads{partition="1", instance="b"}', values: '0x60'}
      - {series: 'payhub_partition_term{partition="1", instance="a"}', values: '2x60'}
      - {series: 'payhub_partition_refused_total{partition="1", instance="a"}', values: '3x60'}
      - {series: 'payhub_disk_free_bytes{instance="a"}', values: '8e10x60'}
      - {series: 'payhub_exporter_lag_seconds{exporter="kafka", partition="1", instance="a"}', values: '1x60'}
      - {series: 'payhub_exporter_failing{exporter="kafka", partition="1", instance="a"}', values: '0x60'}
      - {series: 'payhub_payment_duration_seconds_count{tenant="greenbank", state="COMMITTED"}', values: '0+600x60'}
      - {series: 'payhub_payment_duration_seconds_count{tenant="greenbank", state="ABORTED"}', values: '0+60x60'}
      - {series: 'payhub_http_request_duration_seconds_count{endpoint="POST /channel/transfer", code="200"}', values: '0+600x60'}
      - {series: 'zeebe_job_events_total{action="created", type="ams.hold"}', values: '0+600x60'}
      - {series: 'zeebe_job_events_total{action="activated", type="ams.hold"}', values: '0+600x60'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 50m, exp_samples: [{value: 0}]}

  - name: a payment in doubt fires only after ten minutes
    interval: 1m
    input_series:
      - {series: 'payhub_payments_open{tenant="greenbank", state="IN_DOUBT", instance="a"}', values: '2x5 _x20 1x20'}
    alert_rule_test:
      - {eval_time: 8m, alertname: PaymentsInDoubt}
      - eval_time: 45m
        alertname: PaymentsInDoubt
        exp_alerts:
          - exp_labels: {tenant: greenbank, severity: critical}
            exp_annotations:
              summary: 1 payments of greenbank are in doubt
              description: Automatic queries have not resolved these payments for ten minutes. An operator must decide.
              action: |-
                Run `payhub work list --kind doubts`. Look up each open operation's reference at its account system or provider, and
                [decide](https://github.com/payhub/payhub/blob/main/docs/concepts/payment-lifecycle.md#operator-decisions) its outcome.
              runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentsindoubt

  - name: an outage of the operations store neither hides a payment in doubt nor revives a resolved one
    interval: 1m
    input_series:
      - {series: 'payhub_payments_open{tenant="greenbank", state="IN_DOUBT", instance="a"}', values: '2x5 stale'}
      - {series: 'payhub_payments_open{tenant="bluebank", state="IN_DOUBT", instance="a"}', values: '1x2 stale'}
      - {series: 'payhub_operations_store_up{instance="a"}', values: '1x5 0x20'}
    promql_expr_test:
      - expr: 'count by (tenant) (ALERTS{alertname="PaymentsInDoubt", alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{tenant="greenbank"}', value: 1}]

  - name: the first rejection for the net debit cap fires at once
    interval: 1m
    input_series:
      - {series: 'payhub_mojaloop_debit_cap_rejections_total{tenant="greenbank", instance="a"}', values: '0x10 1x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: DebitCapReached}
      - eval_time: 12m
        alertname: DebitCapReached
        exp_alerts:
          - exp_labels: {tenant: greenbank, severity: critical}
            exp_annotations:
              summary: greenbank has reached its net debit cap at the Mojaloop scheme
              description: The switch rejects outgoing payments until the position is settled or funded.
              action: |-
                Have the treasury fund the settlement account, or ask the scheme to raise the cap. Then run `payhub rail resume`, so that the waiting payouts are sent at once.
              runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#debitcapreached
      - {eval_time: 30m, alertname: DebitCapReached}

  - name: a signing key that cannot be checked fires after fifteen minutes
    interval: 1m
    input_series:
      - {series: 'payhub_mojaloop_signing_key_failing{tenant="greenbank", instance="a"}', values: '0x5 1x30'}
    alert_rule_test:
      - {eval_time: 15m, alertname: SigningKeyFails}
      - eval_time: 25m
        alertname: SigningKeyFails
        exp_alerts:
          - exp_labels: {tenant: greenbank, instance: a, severity: warning}
            exp_annotations:
              summary: a cannot check or rotate the JWS key of greenbank
              description: If the scheme has another key than the node, peers reject its messages.
              action: |-
                `payhub doctor` names the cause. Meanwhile the node signs with the last [key](https://github.com/payhub/payhub/blob/main/docs/guides/integrate/mojaloop.md#rotate-your-jws-key) that it knows.
              runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#signingkeyfails

  - name: a partition is without a leader only when no node leads it
    interval: 1m
    input_series:
      - {series: 'payhub_partition_leads{partition="1", instance="a"}', values: '1x10 0x20'}
      - {series: 'payhub_partition_leads{partition="1", instance="b"}', values: '0x10 0 1x19'}
      - {series: 'payhub_partition_leads{partition="2", instance="a"}', values: '1x10 0x20'}
      - {series: 'payhub_partition_leads{partition="2", instance="b"}', values: '0x30'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="PartitionWithoutLeader", alertstate="firing"}'
        eval_time: 20m
        exp_samples: [{labels: 'ALERTS{alertname="PartitionWithoutLeader", alertstate="firing", partition="2", severity="critical"}', value: 1}]

  - name: a job type is without a worker when its jobs are created and never activated
    interval: 1m
    input_series:
      - {series: 'zeebe_job_events_total{action="created", type="served"}', values: '0+5x60'}
      - {series: 'zeebe_job_events_total{action="activated", type="served"}', values: '0+5x60'}
      - {series: 'zeebe_job_events_total{action="created", type="forgotten"}', values: '0+5x60'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="JobsWithoutWorker", alertstate="firing"}'
        eval_time: 40m
        exp_samples: [{labels: 'ALERTS{alertname="JobsWithoutWorker", alertstate="firing", type="forgotten", severity="warning"}', value: 1}]

  - name: a disk that will be full in four hours fires now
    interval: 1m
    input_series:
      - {series: 'payhub_disk_free_bytes{instance="a"}', values: '1e10-3e7x120'}
    alert_rule_test:
      - eval_time: 100m
        alertname: DiskFillsUp
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: a has 6.519GiB left on its disk
              description: 'The disk is nearly full, or will be within four hours. Below `engine.disk.minFreeMiB` the node rejects new work.'
              action: |-
                If `payhub_log_disk_bytes` is growing, an [exporter is behind](https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#exporterbehind). Otherwise add disk space.
              runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#diskfillsup

  - name: an exporter that is failing fires after five minutes
    interval: 1m
    input_series:
      - {series: 'payhub_exporter_failing{exporter="kafka", partition="1", instance="a"}', values: '0x5 1x30'}
    alert_rule_test:
      - {eval_time: 8m, alertname: ExporterFails}
    promql_expr_test:
      - expr: 'ALERTS{alertname="ExporterFails", alertstate="firing"}'
        eval_time: 20m
        exp_samples: [{labels: 'ALERTS{alertname="ExporterFails", alertstate="firing", exporter="kafka", partition="1", severity="warning"}', value: 1}]

  - name: an exporter that was dropped fires at once
    interval: 1m
    input_series:
      - {series: 'payhub_exporter_given_up{exporter="kafka", partition="1", instance="a"}', values: '0x5 1x5'}
      - {series: 'payhub_exporter_given_up{exporter="kafka", partition="2", instance="a"}', values: '0x10'}
    alert_rule_test:
      - {eval_time: 4m, alertname: ExporterGivenUp}
    promql_expr_test:
      - expr: 'ALERTS{alertname="ExporterGivenUp", alertstate="firing"}'
        eval_time: 7m
        exp_samples: [{labels: 'ALERTS{alertname="ExporterGivenUp", alertstate="firing", exporter="kafka", severity="critical"}', value: 1}]

  - name: a place that is mostly down on one node fires, and a short outage does not
    interval: 15s
    input_series:
      - {series: 'payhub_place_down{tenant="g", place="g/acme", instance="a"}', values: '0x8 1 1 1 0 1 1 1 0 1 1 1 0'}
      - {series: 'payhub_place_down{tenant="g", place="g/acme", instance="b"}', values: '0x20'}
      - {series: 'payhub_place_down{tenant="g", place="g", instance="a"}', values: '0x12 1 1 0x5'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="PlaceDown", alertstate="firing"}'
        eval_time: 5m
        exp_samples: [{labels: 'ALERTS{alertname="PlaceDown", alertstate="firing", tenant="g", place="g/acme", severity="critical"}', value: 1}]

  - name: a ledger that one node has found set back fires at once
    interval: 1m
    input_series:
      - {series: 'payhub_ledger_stopped{tenant="g", place="g", instance="a"}', values: '0 1 1'}
      - {series: 'payhub_ledger_stopped{tenant="g", place="g", instance="b"}', values: '0 0 0'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="LedgerStopped", alertstate="firing"}'
        eval_time: 2m
        exp_samples: [{labels: 'ALERTS{alertname="LedgerStopped", alertstate="firing", tenant="g", severity="critical"}', value: 1}]

  - name: a waiting payment fires after fifteen minutes, although it changes its node
    interval: 1m
    input_series:
      - {series: 'payhub_place_oldest_waiting_seconds{tenant="g", place="g", instance="a"}', values: '0+60x12 0x7'}
      - {series: 'payhub_place_oldest_waiting_seconds{tenant="g", place="g", instance="b"}', values: '0x12 780+60x7'}
    alert_rule_test:
      - {eval_time: 14m, alertname: PlaceBacklogOld}
    promql_expr_test:
      - expr: 'ALERTS{alertname="PlaceBacklogOld", alertstate="firing"}'
        eval_time: 17m
        exp_samples: [{labels: 'ALERTS{alertname="PlaceBacklogOld", alertstate="firing", tenant="g", place="g", severity="critical"}', value: 1}]

  - name: a few rejected commands do not page, and a lasting share does
    interval: 1m
    input_series:
      - {series: 'payhub_partition_commands_total{partition="1", instance="a"}', values: '0+6000x30'}
      - {series: 'payhub_partition_refused_total{partition="1", instance="a"}', values: '0+3x30'}
      - {series: 'payhub_partition_commands_total{partition="2", instance="a"}', values: '0+6000x30'}
      - {series: 'payhub_partition_refused_total{partition="2", instance="a"}', values: '0+600x30'}
      - {series: 'payhub_partition_commands_total{partition="3", instance="a"}', values: '9x30'}
      - {series: 'payhub_partition_refused_total{partition="3", instance="a"}', values: '0+3x30'}
    promql_expr_test:
      - expr: 'count by (partition) (ALERTS{alertname="WorkRefused", alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{labels: '{partition="2"}', value: 1}, {labels: '{partition="3"}', value: 1}]

  - name: a failing API names the place that is down
    interval: 1m
    input_series:
      - {series: 'payhub_http_request_duration_seconds_count{endpoint="POST /v1/payments", code="503"}', values: '0+60x30'}
      - {series: 'payhub_place_down{tenant="greenbank", place="greenbank/mpesa", instance="a"}', values: '1x30'}
      - {series: 'payhub_place_down{tenant="greenbank", place="greenbank", instance="a"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: PaymentAPIFails
        exp_alerts:
          - exp_labels: {endpoint: POST /v1/payments, severity: critical}
            exp_annotations:
              summary: 100% of the calls of POST /v1/payments fail
              description: 'Clients get 5xx. Retrying with the same idempotency key is safe. Places that are down: greenbank/mpesa.'
              action: |-
                If the alert names an account system or a rail, see [PlaceDown](https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#placedown). For any other 503, check `/health/ready` and the cluster's alerts.
                For any other status, read the node's log.
              runbook_url: https://github.com/payhub/payhub/blob/main/docs/guides/operate/alerts.md#paymentapifails

  - name: an archive that stays behind fires, and another exporter with that lag does not
    interval: 1m
    input_series:
      - {series: 'payhub_exporter_lag_seconds{exporter="log-archive", partition="1", instance="a"}', values: '0+60x10'}
      - {series: 'payhub_exporter_lag_seconds{exporter="log-archive", partition="2", instance="a"}', values: '1x10'}
      - {series: 'payhub_exporter_lag_seconds{exporter="kafka", partition="2", instance="a"}', values: '0+60x10'}
    promql_expr_test:
      - expr: 'count by (partition) (ALERTS{alertname="ArchiveBehind", alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{labels: '{partition="1"}', value: 1}]

  - name: only the job that is overdue fires
    interval: 1m
    input_series:
      - {series: 'payhub_periodic_job_overdue{periodic_job="archive-packing", instance="a"}', values: '1x10'}
      - {series: 'payhub_periodic_job_overdue{periodic_job="backup-expiry", instance="a"}', values: '0x10'}
    promql_expr_test:
      - expr: 'count by (periodic_job) (ALERTS{alertname="PeriodicJobOverdue", alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{periodic_job="archive-packing"}', value: 1}]

  - name: a partition that is ahead fires, and so does a clock that has jumped
    interval: 1m
    input_series:
      - {series: 'payhub_clock_ahead_seconds{instance="a"}', values: '300x10'}
      - {series: 'payhub_clock_ahead_seconds{instance="b"}', values: '2x10'}
      - {series: 'payhub_clock_jumped{instance="c"}', values: '1x10'}
    promql_expr_test:
      - expr: 'count by (instance) (ALERTS{alertname="ClockAhead", alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{labels: '{instance="a"}', value: 1}, {labels: '{instance="c"}', value: 1}]

  - name: a failing webhook fires once for all nodes
    interval: 1m
    input_series:
      - {series: 'payhub_work_items{kind="webhooks", instance="a"}', values: '1x15'}
      - {series: 'payhub_work_items{kind="webhooks", instance="b"}', values: '1x15'}
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="WebhookFailing", alertstate="firing"})'
        eval_time: 11m
        exp_samples: [{labels: '{}', value: 1}]

  - name: work that has waited for a day fires once for all nodes
    interval: 1m
    input_series:
      - {series: 'payhub_work_oldest_seconds{kind="files", instance="a"}', values: '86460+60x10'}
      - {series: 'payhub_work_oldest_seconds{kind="files", instance="b"}', values: '86460+60x10'}
      - {series: 'payhub_work_oldest_seconds{kind="doubts", instance="a"}', values: '3600+60x10'}
    promql_expr_test:
      - expr: 'count by (kind) (ALERTS{alertname="WorkOverdue", alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{labels: '{kind="files"}', value: 1}]
