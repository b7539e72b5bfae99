# For compose.yaml: two demo tenants, the operations store in PostgreSQL, and an exporter to Kafka.
hub:
  tenants: [greenbank, bluebank]
operations:
  store: postgres://payhub:payhub@127.0.0.1:5433/payhub?sslmode=disable
exporters:
  - {kind: kafka, brokers: ["127.0.0.1:9092"]}
