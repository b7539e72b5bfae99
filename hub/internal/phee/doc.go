// Package phee is the folder of the hub's code for payments without legs: those of Payment Hub EE's flows, and of payhub's retired ones.
// The other folders read every payment as a payment.Payment. Where they must act differently on such a payment, they declare an interface,
// and a package here implements it. The server puts these implementations in place.
package phee
