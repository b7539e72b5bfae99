package pgp

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/platform/filelimit"
)

const (
	// maxPackets bounds the recipients, signatures and layers of a message.
	maxPackets = 64
	// maxUnpacked bounds the bytes of all layers together. Those of a file that is encrypted and cannot be compressed count twice.
	maxUnpacked = filelimit.MaxUnpacked
)

// The tags of RFC 9580, and that of GnuPG's OCB mode.
const (
	tagSessionKey       = 1
	tagOnePassSignature = 4
	tagCompressed       = 8
	tagUnprotected      = 9
	tagEncrypted        = 18
	tagOCB              = 20
)

var (
	errTooLarge = filelimit.Exceeded(fmt.Sprintf("has more than %d MiB when it is decrypted: split it", rail.MaxFileSize>>20))
	errPackets  = filelimit.Exceeded(fmt.Sprintf("has more than %d PGP packets", maxPackets))
	errNoKey    = errors.New("it is encrypted, and pgp.privateKey is not set or is not its key")
)

// unpacker removes the encryption and the compression of a message. [openpgp.ReadMessage] would do that too, but it keeps every
// signature that it finds, and a few compressed bytes can stand for millions.
type unpacker struct {
	own openpgp.EntityList
	// plain gets the content and its signatures, as packets.
	plain          bytes.Buffer
	sessionKey     *packet.EncryptedKey
	packets, bytes int
}

func (u *unpacker) unpack(layer io.Reader) error {
	for packets := packet.NewOpaqueReader(layer); ; {
		next, err := packets.Next()
		switch u.packets++; {
		case u.bytes > maxUnpacked:
			return errTooLarge
		case u.packets > maxPackets:
			return errPackets
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		}
		if err := u.add(next); err != nil {
			return err
		}
	}
}

func (u *unpacker) add(opaque *packet.OpaquePacket) error {
	switch opaque.Tag {
	case tagUnprotected:
		return errors.New("its encryption has no integrity protection (MDC)")
	case tagSessionKey, tagCompressed, tagEncrypted, tagOCB:
	default:
		return opaque.Serialize(&u.plain)
	}
	parsed, err := opaque.Parse()
	switch p := parsed.(type) {
	case *packet.EncryptedKey:
		u.trySessionKey(p)
	case *packet.Compressed:
		return u.unpack(metered{p.Body, u})
	case packet.EncryptedDataPacket:
		return u.decrypt(p)
	}
	if opaque.Tag == tagSessionKey { // Another recipient may have a key of an unsupported kind.
		return nil
	}
	return err
}

func (u *unpacker) trySessionKey(encrypted *packet.EncryptedKey) {
	for _, entity := range u.own {
		keys := []*packet.PrivateKey{entity.PrivateKey}
		for _, subkey := range entity.Subkeys {
			keys = append(keys, subkey.PrivateKey)
		}
		for _, key := range keys {
			isRecipient := key != nil && !key.Dummy() && key.KeyId == encrypted.KeyId
			if isRecipient && encrypted.Decrypt(key, nil) == nil {
				u.sessionKey = encrypted
			}
		}
	}
}

func (u *unpacker) decrypt(p packet.EncryptedDataPacket) error {
	if u.sessionKey == nil {
		return errNoKey
	}
	decrypted, err := p.Decrypt(u.sessionKey.CipherFunc, u.sessionKey.Key)
	if err != nil {
		return err
	}
	// Close checks the integrity, and nothing is parsed before that.
	layer, err := io.ReadAll(metered{decrypted, u})
	if errors.Is(err, errTooLarge) {
		return err
	}
	if err != nil || decrypted.Close() != nil {
		return errors.New("it is damaged or cut off")
	}
	return u.unpack(bytes.NewReader(layer))
}

// metered charges what it reads to an unpacker.
type metered struct {
	from io.Reader
	to   *unpacker
}

// Read implements io.Reader.
func (m metered) Read(into []byte) (int, error) {
	n, err := m.from.Read(into)
	if m.to.bytes += n; m.to.bytes > maxUnpacked {
		return 0, errTooLarge
	}
	return n, err
}
