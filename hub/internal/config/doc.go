// Package config is payhub's one configuration: a file, the environment and flags, laid over
// defaults, each value with its origin. A flag wins over the environment, the environment over
// the file, the file over a default. The keys are a contract with users; the table in
// settings.go is the only place that lists them.
//
// A setting of the node, its default and its validation belong here. The code that obeys the setting does not.
// Package tenant has the settings of a tenant, and package validator judges them.
package config
