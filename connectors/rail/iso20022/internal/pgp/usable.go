package pgp

import (
	"crypto"
	"slices"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"github.com/payhub/payhub/connectors/rail"
)

// maxClockSkew is how far the bank's clock may be ahead when it signs.
const maxClockSkew = 15 * time.Minute

func (k *Keys) config(at time.Time) *packet.Config {
	return &packet.Config{
		Time: func() time.Time { return at }, DefaultCipher: packet.CipherAES256, DefaultCompressionAlgo: packet.CompressionZLIB,
		// A signature may name the recipient of the encryption, which is removed before it is verified.
		CheckIntendedRecipients: new(false),
		// As in GnuPG, a key without usage flags may do all that its algorithm can.
		InsecureAllowAllKeyFlagsWhenMissing: true,
		RejectMessageHashAlgorithms:         map[crypto.Hash]bool{crypto.MD5: true, crypto.RIPEMD160: true, crypto.SHA1: !k.settings.AllowSHA1},
	}
}

func (k *Keys) signers(keys openpgp.EntityList, at time.Time) openpgp.EntityList {
	return slices.DeleteFunc(slices.Clone(keys), func(e *openpgp.Entity) bool {
		_, canSign := e.SigningKey(at, k.config(at))
		return !canSign
	})
}

func (k *Keys) recipients(keys openpgp.EntityList, at time.Time) openpgp.EntityList {
	return slices.DeleteFunc(slices.Clone(keys), func(e *openpgp.Entity) bool {
		_, canEncrypt := e.EncryptionKey(at, k.config(at))
		return !canEncrypt
	})
}

// Unusable returns what the keys are needed for, and cannot do at a time. An expired key beside its successor is no problem.
func (k *Keys) Unusable(at time.Time) (uses []rail.KeyUse) {
	if k.settings.Sign && len(k.signers(k.own, at)) == 0 {
		uses = append(uses, rail.KeyUse{Setting: "pgp.privateKey", Purpose: "sign", StopsSending: true})
	}
	if k.settings.Encrypt && len(k.recipients(k.bank, at)) == 0 {
		uses = append(uses, rail.KeyUse{Setting: "pgp.bankKeys", Purpose: "encrypt", StopsSending: true})
	}
	if k.settings.Verify && len(k.signers(k.bank, at)) == 0 {
		uses = append(uses, rail.KeyUse{Setting: "pgp.bankKeys", Purpose: "verify"})
	}
	// The zero time ignores expiry, and so finds the keys that the bank may be encrypting to.
	if len(k.recipients(k.own, time.Time{})) > 0 && len(k.recipients(k.own, at)) == 0 {
		uses = append(uses, rail.KeyUse{Setting: "pgp.privateKey", Purpose: "receive encrypted files"})
	}
	return uses
}
