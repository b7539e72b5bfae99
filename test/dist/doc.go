// Package dist tests the artefacts of `make dist`, and installing from source, outside the checkout.
package dist
