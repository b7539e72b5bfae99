// Package actions takes every kind of operator action through its safeguards on a whole hub, and compares it with a golden file.
// It also runs each kind by its command and by the API on what payhub init writes, and compares its effect with its preview.
//
// To add a kind or a variant, add a case to the table in cases_test.go, record it, and read the new file in testdata:
//
//	go test -tags integration ./test/actions -run . -cases '^NAME$' -record
//
// A new kind also needs a line in outcomes_test.go, with its command and a sign of its effect.
package actions
