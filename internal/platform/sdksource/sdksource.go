// Package sdksource carries the embedded sources of the connector SDKs from the module's root package to the scaffold, so that the
// root package needs no exported name.
package sdksource

import "embed"

// FS has the SDKs under their paths in this module, and the packages that the Go SDK imports. Importing the root package sets it.
var FS embed.FS
