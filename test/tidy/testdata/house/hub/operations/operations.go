// Package operations only forwards.
package operations
