// Package executor depends on package observer through an import that the table allows.
package executor // offends: observer

import _ "github.com/payhub/payhub/connectors/sdk"
