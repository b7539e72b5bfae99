package places

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
)

// Addresses signs the token in a payment's callback addresses, so that a hub recognizes its own and its peers' without the payment.
// A token is hexadecimal: a short digest of the tenant's id, and a signature of the tenant and the payment.
type Addresses struct {
	Key     ed25519.PrivateKey
	Peers   []ed25519.PublicKey
	Tenants []string
}

func tenantHint(tenant string) string {
	sum := sha256.Sum256([]byte(tenant))
	return hex.EncodeToString(sum[:1])
}

func signedAddress(tenant, transactionID string) []byte {
	return []byte("payhub-rail-callback-v1\n" + tenant + "\n" + transactionID)
}

// Token returns the token of a payment. It is the same each time, so a payment that a recovery recreates keeps its addresses.
func (a Addresses) Token(tenant, transactionID string) string {
	return tenantHint(tenant) + hex.EncodeToString(ed25519.Sign(a.Key, signedAddress(tenant, transactionID)))
}

// tenantOf returns the tenant for which this hub or one of its peers has issued a token.
func (a Addresses) tenantOf(transactionID, token string) (tenant string, issued bool) {
	issuers := append([]ed25519.PublicKey{a.Key.Public().(ed25519.PublicKey)}, a.Peers...)
	for _, tenant := range a.Tenants {
		text, hinted := strings.CutPrefix(token, tenantHint(tenant))
		signature, err := hex.DecodeString(text)
		signed := func(key ed25519.PublicKey) bool {
			return ed25519.Verify(key, signedAddress(tenant, transactionID), signature)
		}
		if hinted && err == nil && slices.ContainsFunc(issuers, signed) {
			return tenant, true
		}
	}
	return "", false
}
