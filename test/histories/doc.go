// Package histories plays random histories of ordinary events on the same money against a whole hub, and judges the result by the books
// that the places keep.
//
// It uses only public APIs, on the fake clock. Two account systems and one rail keep their own books, and the history decides the
// rail's responses.
//
//	export GOFLAGS="$GOFLAGS -tags=slow"
//	go test ./test/histories -timeout 0                                         # the kept histories, the planted bugs and a fixed seed
//	SEED=7 go test ./test/histories -run Random -histories 1                    # one seed, shrunk if it fails
//	SEED=1000 go test ./test/histories -v -run Random -histories 200 -shrink 0  # a survey: the failures by kind, and the pairs
//	go test ./test/histories -run Random -histories 20 -with bank=net           # only worlds with that option
//	go test ./test/histories -run Random -histories 20 -with grants=on          # or products=on: worlds that no seed draws
//	go test ./test/histories -v -run Kept -trace -script "$PWD/my.history"      # one script, with its requests and responses
//	make torture PARTS=histories                                                # new seeds
//
// After a change to payment code, run `make slow PARTS=histories`, and 200 new seeds with an operator who does not err. The empty value
// turns the option `operator=errs` off:
//
//	SEED=$(date +%s) go test ./test/histories -timeout 0 -run Random -histories 200 -with operator=
//
// `TMPDIR=/dev/shm` spares the disk. A seed fixes the draws, and each draw depends on what the hub has done so far. So a changed
// product can give a seed another history: keep a failure as a script.
//
// # Scripts
//
// A history is a script with one step on each line. A failure prints its script, which becomes a test when it is saved in
// `test/histories/testdata`. Keep none whose rule a pure test or another history holds. If it takes more than about two seconds,
// save it in `testdata/slow`, which only the slow tier plays.
//
//	hub init                            # the payment settings of payhub init; or: hub defaults
//	batch b1 rows=wes:100 rail=pending  # Ann pays Wes a wage, and the rail leaves it pending
//	decide b1.1 outcome=rejected        # an operator rejects row 1, and an approver agrees
//	retry b1.1 as=b2
//	rail-pays b1.1 by=callback
//
// The judge accepts an action that the hub rejects. So a script about an action states its result: `expect d1 shop=0 bob=26` checks
// what the money of `d1` has added to those accounts. `compare-views` compares the views of each remainder at that point.
//
// A random history has a few of the options below, 30 steps (`-steps`) and its own weights for the actions, and prefers the money of
// its last three steps. A step that cannot happen is skipped, so the shrinker can delete any line. To add an action, add an entry to
// one of the lists that `test/histories/actions_test.go` joins. Each kind of operator action that moves money needs one, or a reason in
// `test/histories/kinds_test.go`.
//
// These are the options:
//
//   - `hub … payouts=submitted`: The rail takes its payouts in submissions.
//   - `hub … bank=rows`, `net` or `whole`: That rail is a bank. It debits each row, the net sum, or the whole sum with a credit for
//     each rejected row. An operator uploads its entries. It may execute a file twice, and recall the second copies.
//   - `hub … systems=several`: There is a further account system, and a credit-only one that loses requests and responses.
//   - `hub … lender=fineract`: There are two loans at a simulated Fineract, which gives money back only by reversing a repayment.
//   - `hub … rows=opaque`, `reports=undated`: A statement's row may lack the receipt, and a report lacks `paidAt`.
//   - `hub … charges=fee`, `split` or `fee,split`: The payee pays a fee, or a partner gets a split.
//   - `hub … exchange=euros`: Payouts are changed into euros.
//   - `hub … scheme=mojaloop`: Payouts, deposits and refunds also go through a simulated switch, whose transfers count as a rail's
//     books.
//   - `hub … rails=two`, `partitions=added`: The route of payouts has a second rail, or a script may add a partition.
//   - `hub … credits=sum` or `own`: The bank credits rejected rows back as one sum, or under references of its own. With `bank=rows` it
//     first debits them.
//   - `hub … books=differ`: The rail's statement may have another amount than its report, no row, or the row a day late.
//   - `hub … waits=before` or `after`: Some flows wait for two days, before their credit or after their money has moved.
//   - `hub … starts=on`: A flow passes a part of its credit on, a failed collection may be repeated, and a channel starts payments at
//     the engine.
//   - `hub … grants=on`: The flows use named grants.
//   - `hub … products=on`: The tenant has several hooks of each kind, and agreements.
//   - `hub … operator=errs`: The operator makes mistakes of its own.
//   - `operators=two`, on some actions: A second request is sent at the same time. Only one may wait for approval.
//   - `close … for=good`, `spend`: The account never reopens, or its customer takes its money out. Only the employer gets funds again
//     before the judging.
//   - `restore meanwhile=reports`, `repeats` or `all`: The rail, the callers or both send everything again before the recovery.
//   - `next=at-once`, on a step about a payment: The next step follows while the hub waits for the response of a place.
//
// # The operator
//
// After the last step the rail finishes its operations, and an operator empties the list of work (docs/guides/operate/work.md). The
// employer then pays each unpaid wage again. The operator knows the places' books, and takes only what an item offers.
// `test/histories/choices_test.go` has its choices for each kind of item. It dismisses an item only if that money's books are true. It
// writes a row off only if a rail has broken its contract, as with a second debit and its recall, if an approver has booked that money
// wrongly before, or if money that never came was refunded. While a money's books are wrong and no item shows that, it asks for new
// statements.
//
// With `operator=errs`, it also records returns that never happened (`invent-return`), and takes offers without looking at the books
// (`take-offer`). After the last step it reverses such bookings of rows, reconsiders what it has dismissed, and repairs the rest
// through offers and `undo`. Staff post by hand what it has called done, once a break shows that the posting is missing. It never
// guesses the outcome at a loan or a credit-only system, because nothing would show that mistake.
//
// # The judge
//
// The judge groups the places' entries by debt or deposit, and imports no payment logic.
//
//   - once: The accounts have no more than the rail has moved and operators have written off, and no debt is paid more often than it
//     was ordered.
//   - owed: The accounts have no less than that, and none loses money that it never got. Every payment ends, suspense can be emptied, a
//     debtor's funds are collected before it can pay others, and an unpaid wage can be paid.
//   - books: The suspense account equals its open items, each account of the days' journals equals the books of its place, an exchange
//     equals what the rail has paid, and no hold is left. A bank's second debit has a break, and its other rows have none.
//   - views: `/v1`, `/channel`, `/api/v1`, a batch's counts, the feed, a webhook's receiver and the audit stream agree with the books.
//     The lists of suspense and receivables equal each payment's `money`, before and after the operator's work. `refundable` is the
//     largest refund that a dry run accepts, and the hub accepts each offer that is taken.
//   - authority: Only authorised accounts are debited or credited, and each payment and action names its actor. An action's payment
//     posts what its approver was shown.
//   - ending: The list of work is empty, and neither an item nor a mishap has needed more than three actions.
//
// The books must always be true. Paying twice is excused only if an approver was shown that risk, or the rail has broken its contract.
// An item must then have named the payments. A payout that a bank debits and credits back before it reports the rejection may read as
// returned, if its payer gets the fee back. After the retention the hub no longer relates the rows of batches, so it need name only the
// payment that its rail has contradicted. An equal batch counts as a new order where the hub does not compare it: after two days, or
// with another payer's number.
//
// A new check or allowance needs a planted bug that it catches: see `test/histories/planted_checks_test.go`.
//
// # Grants
//
// With `grants=on`, the flows use named grants (docs/guides/integrate/grants.md). A random history then has no scheme, and its operator
// does not err.
//
//   - a transfer or a payout: `overdraft` before the hold, if the payer lacks money; then `cashback` and `bonus` from a fixed account,
//     and `round-up`
//   - a deposit or a collection: `reward` from the fixed account, and `repayment` from the credit
//
// Each start is a money of its own, and a script names it as in `expect p1.cashback ann=0.39`. The judge makes its usual checks on it,
// and these:
//
//   - bounds: A start posts its flow's amount between its grant's ends, within `most`, the party's leg and the `limit`. A refund, a
//     started payment and a debtor earn nothing.
//   - accounting: Each start is one payment that its parent links, or is in `failedStarts`. An item names a start that the fixed
//     account could not pay. A parent that was ABORTED, in doubt, sent to suspense or open at a restore may have committed without its
//     flow, and need not have any start.
//   - take-backs: The hub has taken back at least the share that is due at the end, by the refunds and the rail's books, and at most
//     the largest that was ever due.
//
// # Products
//
// With `products=on`, committed hooks make those starts for each party at the tenant, and only the overdraft stays in a flow. A payer
// also gets two screening hooks, an excise beside its tariff, and a `welcome` once for ever. A random history has no further account
// system, lender or waiting flow.
//
// `agree` opens a standing order, and `borrow` a loan. Each has three starts, such as `a1.2`, and `fall-due` brings the next. Hooks and
// agreements run a task twice, and must pay once. After the last step the caller repeats its openings, and every start falls due.
//
// The judge adds these checks:
//
//   - fees: Both fee accounts get what a deployed tariff says, and no payment passes a screening hook that rejects it.
//   - grants: The checks above, also after a late success. A start from the fixed account is rejected for a limit only if it exceeds
//     one.
//   - agreements: Each start is one payment within its grant, not before it is due, and not after a cancellation. It is missing only
//     after a cancellation, a debt, a failed loan, the limit or the retention.
//
// # Known failures
//
// In these cases, the suite's operator lacks the right step.
//
//   - A rail reverses a deposit whose refund an operator has rejected. The operator repeats that refund in full. payhub refuses,
//     because the payer has money back already, and the judge expects it to accept.
//   - A rail books ten times a deposit, and returns it in two parts. The operator dismisses both breaks, so the day's close has two
//     open items that add up to zero. Settling the difference closes them.
//
// # Pairs
//
// With `-v`, a run prints which ordered pairs of actions have met on the same money. It also notes each step that it could have drawn
// instead. `-pairs` then plays further histories that lead to the pairs which are left, and fails if one was possible and has not met.
// Those histories depend on the whole run, so repeat one by its script.
//
//	go test ./test/histories -v -timeout 0 -run Random -histories 200 -shrink 0 -pairs
//
// `test/histories/testdata/pairs.txt` has the pairs that have met in any run, and `-add-pairs` adds to it. A run of 20,000 histories
// implies `-pairs`, and must also meet all of that file. A history takes several seconds of one core, so such a run takes a day or
// more.
package histories
