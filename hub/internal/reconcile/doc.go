// Package reconcile compares a tenant's payments of one day with the books of its account system and, optionally, with the statement
// of a scheme or provider.
//
// A payment belongs to the day on which it started, and is compared with its postings whenever those were made. A posting or statement
// row of the day that belongs to another day's payment brings that payment into the comparison too. A payment that is not final, or
// that changes during the run, is counted as in flight and not compared. So neither midnight nor traffic causes a break.
//
// A run copies payments, postings, holds and statement rows into a scratch file that sorts them by payment (scratch.go), and judges one
// payment at a time (compare.go). Its memory does not grow with the number of payments. [Service] queues runs in the operations store,
// executes them under a lease, and puts breaks into the exception queue.
package reconcile
