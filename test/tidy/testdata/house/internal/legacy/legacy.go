// Package legacy infers.
package legacy
