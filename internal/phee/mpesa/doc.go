// Package mpesa serves the jobs of Payment Hub EE's M-PESA connector under their own names, one file per job type, over the client of
// package connectors/mpesa.
//
// Two traps of the original are closed here. It finds the instance of a callback in a map in memory, so that a restart or a second
// replica loses it: here the engine keeps M-PESA's id of the push beside the instance, and the callback's URL names the payment.
// And its job may be delivered twice and ask the customer twice: M-PESA has no client's key, so here the engine is told of a push
// before it is sent, and one whose fate is not known is never repeated.
package mpesa
