// Package logarchive copies the log of each partition into the backup store, and applies it to a backup for an exact restore.
//
// A [Writer] runs at each leader as an exporter. [Replay] makes a new backup that ends at the archive's latest consistent cut, and
// which is restored like any other. A [Verifier] checks, without the key, that a replay would find all that it needs.
// The objects are:
//
//	archive/heads/p<partition>-<timeline>/h<countdown>-<index>-<node>.json  how far a node has archived; signed, and not encrypted
//	archive/<partition>/<timeline>/<range>/<position>-<index>-<time>        the entries up to that one; compressed, then encrypted
//
// Each name is written once, because a bucket with Object Lock keeps every version. The heads of an earlier release are named
// <partition>-<timeline>-<node>.json, and are read too.
//
// A range has the segments whose last position is in it, so a reader lists only what it needs. Each entry has the hash of the one before
// it, so the signature of a head covers all entries. A restored cluster reuses positions and indexes, and therefore starts a timeline.
// So does each new partition, because an earlier one may have had its number.
package logarchive
