package main

import (
	"regexp"
	"strings"
)

// Both lists match "package: reason".
var (
	// allowedSkips are tests that have nothing to check in CI.
	allowedSkips = anyOf(
		// Rows of a conformance kit that do not apply to their subject.
		`the system does not declare|the system under test cannot|the subject lists no fault|the handler accepts any variables|not applicable`,
		// Runs against a system that the developer names.
		`(BLNK|FINERACT)_URL names no|named with -zeebe`,
		// Scenarios whose traces were recorded on an oracle that can write commands to its log.
		`this oracle has no POST /command`,
		// Tools in the form of a test: replay, recording, a child process.
		`replayed with -seed|no -judged-seed|only with -(explore|random|update)|only as the process that the crash test kills`,
	)
	// sharedSkips need test data or the Zeebe oracle from ../shared, and are allowed only where that folder is missing.
	sharedSkips = anyOf(`shared/|published flows|flows of Payment Hub EE|no Zeebe to compare with`)
)

func anyOf(patterns ...string) *regexp.Regexp { return regexp.MustCompile(strings.Join(patterns, "|")) }

func skipAllowed(skip string, haveShared bool) bool {
	return allowedSkips.MatchString(skip) || !haveShared && sharedSkips.MatchString(skip)
}
