package pgp

import (
	"bytes"
	"crypto"
	"errors"
	"fmt"
	"io"

	"github.com/ProtonMail/go-crypto/openpgp/armor"
	pgperrors "github.com/ProtonMail/go-crypto/openpgp/errors"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/platform/filelimit"
)

var errUnsigned = errors.New("the file has no signature by one of pgp.bankKeys, which pgp.verify requires")

// Open returns the content of an OpenPGP message, and any other file as it is. It returns no byte of a message that is damaged.
func (k *Keys) Open(file []byte) ([]byte, error) {
	message, err := messageOf(file)
	switch {
	case err != nil:
		return nil, explain(err)
	case message == nil && k.settings.Verify:
		return nil, errUnsigned
	case message == nil:
		return file, nil
	}
	u := unpacker{own: k.own}
	if err := u.unpack(message); err != nil {
		return nil, explain(err)
	}
	details, err := openpgp.ReadMessage(&u.plain, k.bank, nil, k.config(k.now().Add(maxClockSkew)))
	if err != nil {
		return nil, explain(err)
	}
	content, err := io.ReadAll(io.LimitReader(details.UnverifiedBody, rail.MaxFileSize+1))
	hasBadSignature := details.SignatureError != nil && !errors.Is(details.SignatureError, pgperrors.ErrUnknownIssuer)
	usesSHA1 := details.SelectedCandidate != nil && details.SelectedCandidate.HashAlgorithm == crypto.SHA1
	switch {
	case len(content) > rail.MaxFileSize:
		return nil, errTooLarge
	case err != nil:
		return nil, explain(err)
	case hasBadSignature && !k.settings.AllowSHA1 && usesSHA1:
		return nil, errors.New("the file is signed with SHA-1: ask the bank for SHA-256, or set pgp.allowSha1")
	case hasBadSignature:
		return nil, fmt.Errorf("the file's PGP signature is not valid: %w", details.SignatureError)
	case k.settings.Verify && details.Signature == nil:
		return nil, errUnsigned
	}
	return content, nil
}

// IsMessage reports whether a file begins as an OpenPGP message. The first byte does not tell that from a table which begins with Ü.
func IsMessage(file []byte) bool {
	message, err := messageOf(file)
	if message == nil {
		return err != nil
	}
	first, err := packet.NewOpaqueReader(message).Next()
	if err != nil {
		return false
	}
	switch first.Tag {
	case tagSessionKey, tagOnePassSignature, tagCompressed:
		_, err = first.Parse()
		return err == nil
	}
	return false
}

// messageOf returns the packets of a file, or nil if it is no OpenPGP message.
func messageOf(file []byte) (io.Reader, error) {
	text := bytes.TrimLeft(file, "\ufeff \t\r\n")
	switch {
	case bytes.HasPrefix(text, []byte("-----BEGIN PGP SIGNED")):
		return nil, errors.New("a cleartext signature is not supported")
	case bytes.HasPrefix(text, []byte("-----BEGIN PGP")):
		block, err := armor.Decode(bytes.NewReader(text))
		if err != nil {
			return nil, err
		}
		return block.Body, nil
	case len(file) > 0 && file[0] >= 0x80 && file[0] < 0xEF: // A packet has the high bit, and byte order marks begin above these.
		return bytes.NewReader(file), nil
	}
	return nil, nil
}

func explain(err error) error {
	if errors.As(err, new(filelimit.Exceeded)) {
		return err
	}
	return fmt.Errorf("the file cannot be read as a PGP message: %w", err)
}
