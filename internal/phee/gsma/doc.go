// Package gsma serves the jobs of Payment Hub EE's GSMA connector under their own names, one file per job type, over the client of
// package connectors/gsma.
//
// Two traps of the original are closed here. Its initiateTransfer publishes transferResponse itself, right after its call, so
// that a transfer that is only pending gets booked; here transferResponse says what the provider says, and is published when
// the provider is done. And its initiateTransfer resets paymentTransferRetry, so that the flow sends again for ever; here the
// counter counts.
package gsma
