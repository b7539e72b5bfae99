// Package shape reads and writes variables as the flows of Payment Hub EE keep them: requests of callers and of schemes as
// JSON text inside a variable, amounts as text or as objects, failure flags, errorInformation. Beside each flag go the
// steps of package contract, from which the payment's state is read.
package shape
