package rail

import (
	"time"
)

// KeyChecker is a Rail whose keys can expire. payhub's doctor warns 30 days before they do.
type KeyChecker interface {
	// UnusableKeys returns each use that has no valid key at a time. It sends no request.
	UnusableKeys(at time.Time) []KeyUse
}

// KeyUse is something that a rail needs a key for.
type KeyUse struct {
	// Setting has the key, such as "pgp.bankKeys". Purpose is a verb, such as "encrypt".
	Setting, Purpose string
	// StopsSending is true if no submission can be sent without it.
	StopsSending bool
}
