// Package inbox tests, from outside, what becomes of messages that correlate with nothing: one test for each row of the list of
// such cases that payment hubs know (N1 to N15), against real processes over HTTP, by what both ledgers say in the end. Where
// plain publishing, with 30 s of patience or less, loses the money, a contrast shows it.
package inbox
