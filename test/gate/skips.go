package main

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
)

//go:embed skips.txt
var listedSkips string

// sharedReason matches the skips of tests that need data or the Zeebe oracle from ../shared.
var sharedReason = regexp.MustCompile(`shared/|published flows|flows of Payment Hub EE|no Zeebe to compare with`)

// skipAllowed reports whether CI accepts a skip: skips.txt names the test, or the test needs ../shared and that folder is missing.
func skipAllowed(id testID, reason string, haveShared bool) bool {
	if slices.Contains(strings.Split(listedSkips, "\n"), id.String()) {
		return true
	}
	return !haveShared && sharedReason.MatchString(reason)
}
