// Package access tests authentication, authorization and tenant isolation on a whole hub with a mock identity provider.
package access
