// Package console depends on what only forwards.
package console

import _ "github.com/payhub/payhub/hub/operations" // offends: forwarding
