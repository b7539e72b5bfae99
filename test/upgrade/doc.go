// Package upgrade tests that data written by each release opens in this build, and that all work in it finishes. It also replays the
// requests that the last release has served, and compares the responses, callbacks and events. The slow tier replays those of each.
//
// PAYHUB_BIN names the program to test; without it one is built. The data is testdata/formatN.tar.gz, one archive for
// each released data format. From format 9 on, testdata/postgresN.tar.gz has stores on PostgreSQL, and testdata/clusterN.tar.gz has
// three nodes. The responses are in testdata/responses, and the ids and hashes of every entrance in testdata/entrances.
// To record them for a release:
//
//	go test -tags slow ./test/upgrade -release /path/to/the/released/payhub
//
// testdata/stranded5.tar.gz has the money that a03b6996 could not put right. The flag -stranded-by records it.
// testdata/mishaps6.tar.gz has the corrections, debts and mistakes that a52903fe has stored. The flag -mishaps-by records it.
// Its cancelled recovery has an exit only ten minutes after the recording.
// testdata/without-legs8.tar.gz has the hubs that d9c5d79a ran on flows without legs. The flag -without-legs-by records it.
// testdata/imported9.tar.gz has the payments that bdbd59ee has imported from Payment Hub EE. The flag -imported-by records it.
// testdata/exports8.tar.gz has the models and scenarios of d9c5d79a's removed flows, in the folders that its payhub flow export writes.
//
// # What holds each promise of compatibility
//
// Each item has a promise, its baseline, and its test:
//
//   - the Go programs of the last release's manual, examples and scaffolds compile: `test/api/testdata/programs.tar.gz`;
//     `TestProgramsOfTheLastReleaseCompile`
//   - commands, flags, settings, environment variables: `test/compat/surface.txt`;
//     `TestReleasedCommandsFlagsAndSettingsExistOrAreInTheChangelog`
//   - HTTP routes of the APIs and the management port: `test/compat/routes.txt`; `TestReleasedRoutesAreServedOrInTheChangelog`
//   - adapters of rails and account systems: `test/connectors/testdata/adapters-*.tar.gz`, the Go scaffolds of a release;
//     `TestAdaptersOfTheReleasesPayThroughTheHub`
//   - the legs, operations and status of a stored payment, after each entry: `internal/payment/testdata/history/`, one file per
//     release; `TestStoredJournalsKeepTheirMeaning`
//   - responses, callbacks and payment events, on default settings: `test/upgrade/testdata/responses/`; `TestResponsesOfTheRelease`
//   - the ids, body hashes, start variables and responses of every entrance; its requests, repeated on the release's data:
//     `test/upgrade/testdata/entrances/`; `TestEntrancesOfTheRelease`
//   - each payment, instance, step, incident, action, message and batch in a release's store: its own rows; `TestDataOfTheRelease`
//   - stored data, audit streams, backups and the log's archive: `test/upgrade/testdata/formatN.tar.gz`; `test/upgrade`
//   - running payments without legs finish; a tenant that relies on a retired flow must bind it:
//     `test/upgrade/testdata/without-legs8.tar.gz`, which only d9c5d79a can record; `TestHubsThatPaidWithoutLegs`
//   - a store on PostgreSQL: `test/upgrade/testdata/postgresN.tar.gz`; `TestStoresOnPostgreSQLOfTheRelease`
//   - a cluster of the last release takes a rolling upgrade: `test/upgrade/testdata/clusterN.tar.gz`; `TestAClusterOfTheLastRelease`.
//     If RELEASE_BIN names that release's binary, it also runs both versions together. test/production always does
//   - the changelog's steps work: CHANGELOG.md itself; `TestTheChangelogKeepsARemovedFlow`, `TestTheChangelogsSafeValuesLoad` and
//     `TestTheChangelogsCommandsExist`
//   - a cluster on format 7 is upgraded as a whole: `test/upgrade/testdata/cluster7.tar.gz`; `TestAClusterOfFormat7`.
//     With `-cluster-release` and the binary of ef0a629c, it also tests the rollback
//
// A recorded response keeps its status, the type of each field, and values such as states, codes and amounts. Added fields pass. The
// requests are those of `test/upgrade/testdata/requests.txt`, and then one with no body and an unknown id for each route. If two
// releases differ and both cannot hold, add a line to `responses/differences.txt` and explain it in the changelog (CHANGELOG.md).
//
// The recordings of the entrances also keep each id and hash exactly, because one changed byte turns a client's retry into a 409 or a
// second payment. Their requests are in the `.txt` files beside them.
//
// # Flows without legs
//
// `dev.Start` runs what users get. A test of a flow without legs (docs/compatibility/payment-hub-ee.md) deploys and binds it, as a site
// does. `dev.StartWithoutLegs` does so with the models in `internal/testkit/phee/retiredflows`, which earlier releases had built in.
//
//   - `local-transfer`, its copies, and late postings: `test/payments`, `hub/internal/orders/scenarios`
//   - `mojaloop-transfer`, `mojaloop-incoming-transfer`: `test/mojaloop`
//   - `mobile-*`: `test/mobile`
//   - Payment Hub EE's: `test/phee`
package upgrade
