// Package backups implements the commands that work on stored history: backup and restore, the audit trail, and rebuilding the
// operations store.
package backups
