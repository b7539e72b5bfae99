// Package badday runs a hub through a day of ordinary trouble, and scores how its payments fared.
//
//	world := badday.NewWorld(t)    // simulated M-PESA, MTN, bank, Fineract and Mojaloop
//	...                            // start a hub with world.Flags, and deploy Tariff
//	day := world.Begin(hub, seed)
//	day.Traffic(100, time.Minute)  // schedule payments and events
//	day.End().Expect(t)            // wait, let the operator work, and judge
//
// The judge reads the books of the places, the simulators' request logs and the hub's public APIs. It trusts none of the hub's
// references: each payment has an amount of its own in whole shillings, which identifies it in every book and request.
//
// Most suites check that money is conserved. This one also checks that payments go through under ordinary trouble, on default settings
// and without an operator.
//
// Three tenants use the built-in ledger and simulated Fineract, M-PESA, MTN, Mojaloop and an HTTP bank. Each call to a simulator takes
// 0.2 to 4 s. A seed draws transfers, payouts, prompts, paybill payments, refunds and payrolls. Two requests in three go through `/v1`,
// and the others through Payment Hub EE's routes, with a callback. The seed also draws overlapping events from `events.go`, most of
// which are faults of the simulators (docs/reference/scenarios.md).
//
//	go test -tags slow ./test/badday -v -run TestCase/unavailable         # a short day with one event
//	SEED=7 BADDAY_PAYMENTS=2000 go test -tags slow ./test/badday -v -run TestABadDay
//	go test -tags slow ./test/production -v -run TestABadDayOnThreeNodes  # real nodes and PostgreSQL
//
// The day on three nodes also loses nodes and PostgreSQL, and each new token of its M-PESA ends the previous one. It
// loses all data folders during a payroll, and then runs the commands of the restore guide
// (docs/guides/operate/backup.md) against an archive in S3. Only the moment after the replay's cut is excused: its callers repeat their
// requests, and its payments may end with `LOST_IN_RESTORE`.
//
// A seed fixes the payments and the events. Concurrent calls draw their latencies in the order of their arrival, so two runs can
// differ. `make torture PARTS=badday` runs a larger day with a new seed. With `BADDAY_PAYMENTS=73000`, payrolls, refunds and events
// raise the total to 100,000 payments.
//
// # The score
//
// After the last event, the payments get ten minutes and the time to drain the backlog. A scripted operator then decides those in doubt
// from the providers' books. The judge reads the places' books, the simulators' request logs and the hub's public APIs. Each count must
// be 0.
//
// These are the counts:
//
//   - wrong money: Money was lost, made, paid twice, left on hold or paid after a rejection, or an expired prompt was sent.
//   - wrong status: A status or the last callback disagrees with the books.
//   - needless failures: A payment was ABORTED, although nothing rejected it and it did not expire while its place was down. Or a node
//     accepted a collection while it showed a total outage, and that expired; one trial in five minutes is allowed.
//   - needless doubt: A payment was left for an operator, although no request reached its place, or the place would tell the outcome.
//   - bystanders: A payment with healthy places was refused, failed or, on the fake clock, waited over 5 s while they were idle.
//   - shut out: A caller that obeys `Retry-After` was refused for over a minute in all, outside the events at its own places.
//   - stuck: A payment was never accepted, or is not final.
//   - unexplained: Money moved without a payment, or the hub rejected a provider's callback with 404. A break or a difference is left
//     at the day's close.
//   - over-refused: Over 65% of the requests were refused, counting each repetition.
//   - untested: Under half of the traffic could count as bystanders, or at most half went through `/v1`. The payments that events make
//     are no traffic.
//
// The last two apply only to `TestABadDay`, because a short day consists of its event.
//
// A place counts as troubled for a minute after its event, because the hub has to notice its recovery. After an outage it may shed its
// own new payments for as long again. Each counted payment is printed with its requests, operations and book entries.
//
// On the fake clock, `Day.CloseBooks` then reconciles each tenant with its books and with overlapping statements of M-PESA, MTN and the
// bank. A scripted accountant may book only the providers' charges, and match the prompts whose receipt was in a lost callback. Each
// rail must close at its provider's balance.
//
// `Day.Consume` adds a dead webhook receiver, and rebuilds a tenant's balances from a healthy webhook and from the event feed.
//
// To add an event, add it to `events` and give it a case in `cases_test.go`. `planted_test.go` shows that each count can rise. Both
// files run in the slow tier.
package badday
