package mcm

import (
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"errors"
	"fmt"

	"filippo.io/keygen"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/platform/libcrypto"
)

var errForeignKey = errors.New("the Connection Manager has a key that does not come from mojaloop.signKey")

// deriveKey returns the signing key that a DFSP publishes with a creation time. Every holder of the root key gets the same one, so no
// private key is stored or sent anywhere. The result must never change, because a published key outlives an upgrade.
//
// The seed is the root's signature of a label. PKCS #1 v1.5 is deterministic, and no JWS is over a text with spaces.
func deriveKey(root crypto.Signer, fspID string, createdAt int64) (crypto.Signer, error) {
	if _, isRSA := root.Public().(*rsa.PublicKey); !isRSA {
		return nil, errors.New("only an RSA key can be rotated")
	}
	label := sha256.Sum256(fmt.Appendf(nil, "payhub JWS key %d of %s", createdAt, fspID))
	seed, err := root.Sign(nil, label[:], crypto.SHA256)
	if err != nil {
		return nil, err
	}
	key, err := keygen.RSA(jwsBits, seed)
	if err != nil {
		return nil, err
	}
	return libcrypto.Signer(key), nil
}

// privateKeyOf returns the private part of a published key, which is the root or a key derived from it.
func privateKeyOf(published entry, root crypto.Signer, fspID string) (crypto.Signer, error) {
	if published.isOf(root) {
		return root, nil
	}
	key, err := deriveKey(root, fspID, published.created().Unix())
	if err != nil || !published.isOf(key) {
		return nil, errForeignKey
	}
	return key, nil
}

// isOf reports whether the entry has the public part of a key, which may be nil.
func (e entry) isOf(key crypto.Signer) bool {
	keys, err := jws.ParsePublicKeys([]byte(e.PublicKey))
	if err != nil || key == nil {
		return false
	}
	public, ok := keys[0].(interface{ Equal(crypto.PublicKey) bool })
	return ok && public.Equal(key.Public())
}
