// Package dev groups what only payhub dev, payhub sim and scenarios have: sample accounts, simulated rails and providers, the demo,
// and a clock that tests can move. A production node must use none of it.
package dev
