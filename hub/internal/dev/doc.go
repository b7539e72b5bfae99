// Package dev groups what only payhub dev and payhub sim have: sample accounts, simulated rails and providers, the demo, and a clock
// that tests can move. A node outside payhub dev must use none of it.
package dev
