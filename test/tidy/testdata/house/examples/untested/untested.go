// Package untested is an example that no test runs.
package untested // offends: examples
