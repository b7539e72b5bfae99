package contract

// APIPending is the namespace of keys that lead from a payment's id to a success that arrived while the payment ran and did not wait for it.
const APIPending = "inbox.pending"
