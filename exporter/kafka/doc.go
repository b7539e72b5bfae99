// Package kafka writes the audit stream to Apache Kafka: records in order per process instance, each acknowledged by all
// replicas before the next ones go, once or at least once, with what proves them complete in their headers. What
// consumers see: docs/guides/integrate/audit.md.
//
// # Protobuf and Avro
//
// Both formats follow record.proto. Fields are only ever added, with defaults (FULL_TRANSITIVE compatibility).
//
//   - The value is in the field named by valueType, such as processInstance. Variables and headers are JSON strings in fields ending in
//     Json.
//   - payhub's own value types, and records in which masking replaced a number, are in recordJson.
//   - With a registry, values use Confluent's wire format, and the hash covers its prefix. Without one, a value is a bare
//     payhub.record.v1.Record.
//   - payhub registers its schema on connecting, unless registry.never is set; then register it before each upgrade. An exporter that is
//     starting waits for the registry.
//
// # Profiles
//
//   - phee: for Payment Hub EE's importer: topic zeebe-export, keyed by instance, with DEPLOYMENT, ERROR, INCIDENT, JOB,
//     PROCESS_INSTANCE, VARIABLE and VARIABLE_DOCUMENT. It needs mask: false, which puts personal data in the topic, or mask: true, which
//     gives the importer pseudonyms
//   - community: for consumers of Zeebe's community exporter: topics zeebe-job, zeebe-incident, … and zeebe; key
//     {"partitionId":1,"position":7}; partitioned by payhub's partition
//
// # Lost topics
//
// If a topic is deleted or created again, the exporter logs the error the Kafka topic has a gap and continues with new records. It
// creates a deleted topic again, unless create.never is set.
//
// This package is not part of the supported API, and may change in any release.
package kafka
