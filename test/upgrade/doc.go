// Package upgrade tests that data written by each release opens in this build, and that all work in it finishes. It also replays the
// requests that each release has served, and compares the responses, callbacks and events.
//
// PAYHUB_BIN names the program to test; without it one is built. The data is testdata/formatN.tar.gz, one archive for
// each released data format. The responses are in testdata/responses, and the ids and hashes of every
// entrance in testdata/entrances. To record them for a release:
//
//	go test ./test/upgrade -release /path/to/the/released/payhub
//
// testdata/stranded5.tar.gz has the money that a03b6996 could not put right. The flag -stranded-by records it.
// testdata/mishaps6.tar.gz has the corrections, debts and mistakes that a52903fe has stored. The flag -mishaps-by records it.
// Its cancelled recovery has an exit only ten minutes after the recording.
// testdata/without-legs8.tar.gz has the hubs that d9c5d79a ran on flows without legs. The flag -without-legs-by records it.
package upgrade
