package dev

import "testing"

// Binary returns the path of the payhub binary, building it if PAYHUB_BIN is not set.
func Binary(t testing.TB) string {
	t.Helper()
	file, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	return file
}
