// Package payments implements the commands of payment operators and finance staff: payments, batches, accounts, operator actions,
// the work queue, webhooks, reconciliation and the day close.
package payments
