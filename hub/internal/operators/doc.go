// Package operators groups what staff use: the operations API, their actions, the list of work and the recovery after a restore.
//
// A new action, view or kind of work belongs here. The rules of money do not: an action asks internal/payment for its plan, and gives the
// order to the folder orders.
package operators
