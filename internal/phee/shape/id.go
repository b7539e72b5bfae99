package shape

import "github.com/google/uuid"

// ID derives a further id of a transaction, a UUID of version 5 (RFC 9562): the same for every attempt, so that the scheme knows a
// repeat as one. kind is what it is for, e.g. quote.
func ID(transactionID, kind string) string {
	space, err := uuid.Parse(transactionID)
	if err != nil { // an id that is no UUID: of another channel than ours
		space = uuid.NewSHA1(uuid.Nil, []byte(transactionID))
	}
	return uuid.NewSHA1(space, []byte(kind)).String()
}
