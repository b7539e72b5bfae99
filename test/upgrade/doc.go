// Package upgrade tests that data written by the last release opens in this build, and that all work in it finishes.
//
// PAYHUB_BIN names the program to test; without it one is built. The data is testdata/release.tar.gz. To write it anew:
//
//	go test ./test/upgrade -release /path/to/the/released/payhub
package upgrade
