// Package wire is internal.
package wire

// Frame is a type.
type Frame struct{}
