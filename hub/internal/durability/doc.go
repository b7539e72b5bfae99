// Package durability groups what keeps a node's data beyond its log, and what checks that data: the log's archive, the exporters with
// their key, and the guards of a restored node.
//
// The formats of backups and of the audit stream are not here, but in engine/backup and exporter.
package durability
