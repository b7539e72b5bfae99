// Package file keeps the audit stream in files: JSON lines, in a folder for each partition. A file that is full is
// compressed and noted in a signed manifest. Whatever stops payhub, each item is there once (docs/guides/integrate/audit.md).
//
// Each line has the record, its sequence and its hash. The last line of a delivery also has the signature, seal. In a compact file,
// .jsonl.zst, only the first and the signed lines have sequence and hash. Files rotate only when records arrive, and only a partition's
// leader deletes them. A verification begins after the newest file that any node has deleted.
//
// This package is not part of the supported API, and may change in any release.
package file
