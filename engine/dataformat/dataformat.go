// Package dataformat has the one number for the form of all that nodes keep and send each other: log, state, snapshots, mail
// between partitions. What a program reads is its own matter; what is written the cluster decides (docs/adr/0033).
//
// This package is not part of the supported API, and may change in any release.
package dataformat

import "fmt"

// Range is what a program reads: every data format from Oldest to Newest.
type Range struct{ Oldest, Newest int }

// Known is what this program reads. Format 2 allows models that a program of format 1 cannot load. Format 3 allows
// records and state that a program of format 2 cannot read. Format 4 allows payments whose rules a program of format 3 does not know,
// and format 5 those whose rules a program of format 4 does not know. Format 6 allows corrections and receivables.
// Format 7 allows undoing a return, and settling a difference with a customer. Format 8 allows named grants.
// Format 9 allows several hooks, and agreements. Format 10 allows strict flows, and the record of a refused start.
func Known() Range { return Range{Oldest: 1, Newest: 10} }

// StrictFlows is the format from which a deployed version can be strict. An earlier version may rely on nulls.
const StrictFlows = 10

// OldestWritten is the oldest data format at which this program executes commands. Older data is read, and raised before the first command.
const OldestWritten = 9

// Check is an *UnreadableError where the program does not read the format that something has. version is one of payhub that reads
// it, "": nobody has said.
func (r Range) Check(what string, format int, version string) error {
	if format >= r.Oldest && format <= r.Newest {
		return nil
	}
	return &UnreadableError{what, format, r, version}
}

// UnreadableError means that another version of payhub is needed for some data.
type UnreadableError struct {
	// What has the format Format, and the program reads Known.
	What   string
	Format int
	Known  Range
	// Version is one of payhub that reads it; "": it is not known.
	Version string
}

// Error says which data, and which version is needed.
func (e *UnreadableError) Error() string {
	if e.Format < e.Known.Oldest {
		return fmt.Sprintf("%s has format %d, this version of payhub knows %d at least: start the version before it, and have it raise the format "+
			"(payhub cluster raise-format)", e.What, e.Format, e.Known.Oldest)
	}
	needed := "that version"
	if e.Version != "" {
		needed = "payhub " + e.Version + " or a newer one"
	}
	return fmt.Sprintf("%s has format %d, this version of payhub knows %d at most: a newer version wrote it (start %s, or restore a backup that "+
		"this one has made)", e.What, e.Format, e.Known.Newest, needed)
}
