// Package sdk leads to the legacy boundary.
package sdk

import _ "github.com/payhub/payhub/internal/legacy" // offends: imports legacy-files
