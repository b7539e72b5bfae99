// Package oracle compares the engine with a real Zeebe: it runs scenarios of engine/coretest against Zeebe's own engine
// in memory and records the traces that the engine's tests then compare with, so that those tests need no Zeebe.
//
// The Zeebe engine is not part of the project: a program that serves Zeebe's gateway on one port and a control endpoint
// (GET /records?from=N, POST /clock?ms=N, POST /idle?ms=N) on another is started from the path in the environment
// variable PAYHUB_ORACLE, by default ../shared/oracle/run beside the repository. Without it the tests of this package
// are skipped and say so.
//
// An extended oracle also has POST /reset, which replaces the engine by an empty one on the same port, and POST /command,
// which writes {"key", "valueType", "intent", "value", "variables"} to its log as a command. Scenarios that need it are
// skipped on other oracles.
//
// # Random processes
//
// `make test` replays the seeds in `engine/testdata/differential` without Java. `verdicts.txt` in that folder pins how many steps of
// each seed are equal and which known difference ends it; `go test ./engine/core -run Differential -pin` rewrites the file. To record
// and compare 2,000 seeds (about 15 minutes):
//
//	go test -tags slow ./test/oracle -run RecordRandom -random 2000 -servers 14 -parallel 14 -timeout 0 -folder "$DIR"
//	go test ./engine/core -run Differential -v -folder "$DIR"
//
// The second command counts the seeds by known difference (docs/compatibility/zeebe.md), and fails on any other. Seeds with native user
// tasks, ad-hoc sub-processes or runtime instructions need an oracle with `POST /command` and `POST /reset`.
package oracle
