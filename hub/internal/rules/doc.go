// Package rules groups what decides who may pay whom: hooks, limits, consent, directories and decisions.
//
// A check or a lookup that applies a tenant's policy belongs here. It may keep a record, but it neither starts a payment nor moves money.
package rules
