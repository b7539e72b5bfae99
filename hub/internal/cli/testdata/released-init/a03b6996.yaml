# Secrets are in secrets.env. payhub config show lists every setting.
engine:
  nodeId: 0
  data: "/site/data/node-0"
  clusterSize: 1
  partitions: 1
  replicationFactor: 1
grpc: {listen: "127.0.0.1:26500"}
http: {listen: "127.0.0.1:8080"}
management: {listen: "127.0.0.1:9600"}
gossip:
  listen: "127.0.0.1:26502"
  advertise: "127.0.0.1:26502"
node:
  listen: "127.0.0.1:26501"
  advertise: "127.0.0.1:26501"
  security:
    cert: /site/node-0/node.crt
    key: /site/node-0/node.key
    ca: /site/node-0/nodes-ca.crt
gateway:
  security:
    mode: mtls
    cert: /site/node-0/gateway.crt
    key: /site/node-0/gateway.key
    ca: /site/node-0/clients-ca.crt
    apiKeys: /site/node-0/api-keys.json
    moneyJobs: named
    paymentStarts: hub
    roles:
      - {role: operator, certificates: ["operator"]}
      - {role: approver, certificates: ["approver"], memberOf: [reviewers]}
      - {role: administrator, certificates: ["admin"]}
      - {role: deployer, certificates: ["admin"]}
      - {role: monitor, certificates: [prometheus]}
hub:
  key: /site/node-0/hub.key
  defaultFlows: legs
  secretReferences: strict
  # Each tenant has the built-in ledger. Replace accountSystem to use its core banking system.
  tenants:
    - id: "greenbank"
      defaultPayee: "bluebank"
      duplicateBatches: hold
      # A payment with higher fees is rejected. For flat fees on small amounts, add for example maxFlat: {USD: "5.00"}.
      fees: {maxPercent: 25}
      # A flow that exchanges currencies also needs, for example, exchangeRates: [{from: USD, to: KES, min: "120", max: "140"}].
      checks: {strict: true}
      reconciliation:
        daily: "02:00"
        timeZone: UTC
        compareSuspense: true
        # A larger charge on a statement is a break, and so is a currency or a type (interest, sweep) that is not listed here.
        maxExplained: {charge: {USD: "50.00", EUR: "50.00", KES: "5000.00"}}
        # So is a larger sum of the charges of one rail and day. Raise it with the volume of payments.
        maxExplainedPerDay: {charge: {USD: "500.00", EUR: "500.00", KES: "50000.00"}}
    - id: "bluebank"
      defaultPayee: "greenbank"
      duplicateBatches: hold
      # A payment with higher fees is rejected. For flat fees on small amounts, add for example maxFlat: {USD: "5.00"}.
      fees: {maxPercent: 25}
      # A flow that exchanges currencies also needs, for example, exchangeRates: [{from: USD, to: KES, min: "120", max: "140"}].
      checks: {strict: true}
      reconciliation:
        daily: "02:00"
        timeZone: UTC
        compareSuspense: true
        # A larger charge on a statement is a break, and so is a currency or a type (interest, sweep) that is not listed here.
        maxExplained: {charge: {USD: "50.00", EUR: "50.00", KES: "5000.00"}}
        # So is a larger sum of the charges of one rail and day. Raise it with the volume of payments.
        maxExplainedPerDay: {charge: {USD: "500.00", EUR: "500.00", KES: "50000.00"}}
connectors:
  http:
    # The hosts that models may call. This one does not exist, and an empty list would allow all.
    hosts: [none.invalid]
operations:
  store: "sqlite"
  # Ten years. Set the period for which you must keep payments, and may keep their personal data.
  retention: 87600h
  # A restore puts here what its recovery reads.
  previousStore: "/site/data/node-0/previous.db"
  fourEyes: ["accept-statement","apply-settings","approve-batch","approve-new-rows","assign","assign-break","block-account","book","cancel","confirm-move","decide","decide-submission","disable-webhook","engine","fund","migrate","move","note-break","open-account","pause-rail","recover","refund","register-rail","resolve","resume-rail","retry","return","seal-submission","set-variables","settle","sign-day","skip-recovery","stop-key","unblock-account","upload-response","withdraw-statement"]
backup:
  store: "/site/backups"
  interval: 1h
  thinAfter: 24h
  retention: 168h
  recipients: [age1pp56rmxvtgyluj7pywg4wjttrfrmwxfu8hgk2t3uyna4p5dw8yqqrmzj90]
  # With the log's archive, a restore loses at most two seconds.
  archive: log
  archiveRetention: 87600h
audit:
  key: /site/node-0/audit.key
mask:
  fields: [usual, unlisted]
exporters:
  # The stream for auditors, with pseudonyms.
  - id: audit
    kind: kafka
    brokers: ["kafka:9092"]
    topic: payhub-records
    payments: true
log:
  format: json
