// Package records groups what the hub remembers in the engine and the operations store: registers, keys, settings and earlier payments.
//
// Code that stores or finds a fact for several other folders belongs here. What to do about that fact is decided above.
package records
