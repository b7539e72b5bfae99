// Package sdk leads to the observer.
package sdk

import _ "github.com/payhub/payhub/internal/phee/observer" // offends: imports
