// Package nodes implements the commands that install, run and administer nodes and clusters, including their configuration,
// certificates, API keys and logins.
package nodes
