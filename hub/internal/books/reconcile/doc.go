// Package reconcile compares a tenant's payments of one day with the books of its account system and with the statements of schemes,
// providers and banks.
//
// A payment belongs to the day on which it started, and is compared with its postings whenever those were made. A payment that is not
// final, or that changes during the run, is in flight and not compared. The run of the day on which it ends compares it. A posting or
// statement row of the day that belongs to another day's payment brings that payment into the comparison too, and so does an open break,
// which is cleared once the records agree.
//
// Each row of a statement is stored once under its account (line.go), and belongs to the day of the earliest statement that has it.
// It is matched to a payment, declared by the provider as its own movement, booked (bookings.go), or open. Every run derives the
// breaks and the figures of its day from all of that day's rows.
//
// One equation decides whether a payment agrees with its rows (equation.go). Package rowmatch says what a sum stands for
// (sums.go), and which payout a row without one resembles (suggestions.go). Operators match any other rows and payments that add up
// (sets.go), and package setmatch suggests those.
//
// A run copies payments, postings, holds, statement rows and open breaks into a scratch file that sorts them by payment (items.go),
// and judges one payment at a time (compare.go). Its memory does not grow with the number of payments. [Service] queues runs in the
// operations store, executes them under a lease, and stores their breaks and the figures of the day close.
//
// # Rows
//
// Two rows are the same if they have the same entry id, or else the same date, amount and reference. Equal rows stay apart within one file,
// and on a day's pages whose balances adjoin. A file whose balances add up without a row of a stored one contradicts that file, and must
// replace it. Mojaloop's reports are lists of payments, and no account's statement. So is a table that has no balance and no account, and
// lacks dates or directions. A further list for the same rail and day, or window, replaces the earlier one.
//
// A row that names a payment is never a sweep or interest. It is a charge only if it is money out and, unless a limit allows it, not the
// payment's amount. A reversal that has a refund's reference and direction is that refund's row. Any other reversal of a COMMITTED payment
// is a break. The transactions that another of the day's files lists under the same AcctSvcrRef count in place of their sum. A rail's own
// statement is only its camt.053, so a sum there that names no submission is a break.
//
// # Coverage
//
// A file covers each day that its balances or rows are dated on, up to 92 days from the day of its run. A statement that matches no payment
// covers every payment to or from another institution, unless an earlier one of its account, format or layout has shown its rail. A report
// of one settlement window covers the time from its first payment to its last, and the gap since the previous window. A submitted payout is
// due on its execution date, or as soon as the bank has debited another payout of its file.
//
// Postings without a payment are read up to seven days after the day. While a break in the books is open, each run lists the postings since
// its day.
//
// # Bounds
//
// A run fails if the store does not catch up with the log within two minutes. It adds at most 200 breaks to the exception queue, and the
// next run of its day adds the next 200. A matched set has up to 200 breaks and 2,000 payments of one rail and currency, and lapses if one
// of its rows is withdrawn. A day with more than 10,000 open rows and payments gets suggestions only for the payouts of submissions. The
// schedule runs once for each operations store. Nodes with separate stores get each other's statements only from unmasked topics.
package reconcile
