// Package mobile tests the built-in mobile money flows through the payment API, against the simulated providers.
package mobile
