package mojaloop

import "github.com/payhub/payhub/internal/phee/shape"

// QuoteID is the id of a transaction's quote: the same for every attempt.
func QuoteID(transactionID string) string { return shape.ID(transactionID, "quote") }
