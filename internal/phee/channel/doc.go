// Package channel serves the jobs by which Payment Hub EE's flows tell the channel how a payment ended, and those that check
// what the channel sent: one file per job type. The original only logs; here each writes down what the flow knows now and
// leaves no step of the payment open, so that its state can be read at every end of the flow. Callers are called back by
// the hub itself (flow callback-delivery), whatever the flow does.
package channel
