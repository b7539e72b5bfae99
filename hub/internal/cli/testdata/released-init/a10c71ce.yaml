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
    roles:
      - {role: operator, certificates: ["operator"]}
      - {role: approver, certificates: ["approver"]}
      - {role: administrator, certificates: ["admin"]}
      - {role: deployer, certificates: ["admin"]}
      - {role: monitor, certificates: [prometheus]}
hub:
  key: /site/node-0/hub.key
  # Each tenant has the built-in ledger. Replace accountSystem to use its core banking system.
  tenants:
    - id: "greenbank"
      defaultPayee: "bluebank"
      reconciliation: {daily: "02:00", timeZone: UTC}
    - id: "bluebank"
      defaultPayee: "greenbank"
      reconciliation: {daily: "02:00", timeZone: UTC}
connectors:
  http:
    # The hosts that models may call. This one does not exist, and an empty list would allow all.
    hosts: [none.invalid]
operations:
  store: "sqlite"
  fourEyes: ["approve-batch","assign","assign-break","block-account","cancel","decide","engine","fund","migrate","move","note-break","open-account","pause-rail","refund","register-rail","resolve","resume-rail","retry","set-variables","settle","sign-day","unblock-account"]
backup:
  store: "/site/backups"
  interval: 1h
  retention: 168h
  recipients: [age1pp56rmxvtgyluj7pywg4wjttrfrmwxfu8hgk2t3uyna4p5dw8yqqrmzj90]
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
  # The stream that a restore rebuilds the operations store from. It has personal data in clear, as that store has.
  - id: recovery
    kind: kafka
    brokers: ["kafka:9092"]
    topic: payhub-recovery
    create: {retention: 87600h}
    mask: false
    filter: {include: [usual, job_batch, journal, message_memory]}
log:
  format: json
