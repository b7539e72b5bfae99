// Package observer infers.
package observer
