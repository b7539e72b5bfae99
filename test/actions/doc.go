// Package actions takes every kind of operator action through its safeguards on a whole hub, and compares it with a golden file.
//
// To add a kind or a variant, add a case to the table in cases_test.go, record it, and read the new file in testdata:
//
//	go test ./test/actions -run . -cases '^NAME$' -record
package actions
