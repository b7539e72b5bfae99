// Package executor depends on package legacy through an import that the table allows.
package executor // offends: legacy

import _ "github.com/payhub/payhub/connectors/sdk"
