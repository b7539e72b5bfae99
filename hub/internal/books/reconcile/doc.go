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
package reconcile
