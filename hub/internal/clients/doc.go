// Package clients groups what callers use: the payment API under /v1, the event feed and webhooks.
//
// Routes, wire formats and delivery belong here. A rule that must hold at every entrance does not, and goes into the folder orders.
package clients
