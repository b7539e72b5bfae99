// Package execution groups what moves money: the executor, and the queues, health and callbacks of account systems and rails.
//
// Code that sends an operation or learns its outcome belongs here. Which operations are allowed is decided by internal/payment, and a
// provider's protocol is in its adapter.
package execution
