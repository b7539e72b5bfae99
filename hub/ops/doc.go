// Package ops has the released Go names of the operations store, which lists and searches what has happened. It only forwards, and gets
// no new names.
//
// The types are aliases, so their fields and methods are documented with the store itself:
//
//	go doc -all github.com/payhub/payhub/internal/ops
package ops
