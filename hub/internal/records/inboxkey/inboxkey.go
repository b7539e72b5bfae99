// Package inboxkey derives the keys of the inbox's messages, so that a sender can find its own message again.
package inboxkey

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// API is the namespace of the messages' idempotency keys.
const API = "inbox"

// Of returns the idempotency key of a message that has an id. Its last part is the message's public key.
func Of(m contract.Inbound) sdk.OnceKey {
	return sdk.OnceKey{Tenant: m.Tenant, API: API, Key: hex.EncodeToString(Hash(m.Channel, m.ID))}
}

// Hash is the SHA-256 of texts, which cannot run into each other.
func Hash(texts ...string) []byte {
	h := sha256.New()
	for _, t := range texts {
		fmt.Fprintf(h, "%d:%s", len(t), t)
	}
	return h.Sum(nil)
}
