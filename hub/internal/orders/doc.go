// Package orders groups what starts a payment: a caller's order, a payroll, a flow's start and a rail's return.
//
// Validation, authorisation and routing belong here, once for all entrances. HTTP does not, and neither does a call that moves money,
// which is in the folder execution.
package orders
