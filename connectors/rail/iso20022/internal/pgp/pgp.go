// Package pgp signs, encrypts and decrypts a bank's files as OpenPGP messages. Its errors name no secret.
package pgp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/armor"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"github.com/payhub/payhub/connectors/rail"
)

// Settings are those of a rail. The keys are armored.
type Settings struct {
	PrivateKey, Passphrase       string
	BankKeys                     []string
	Sign, Encrypt, Armor, Verify bool
	AllowSHA1                    bool
}

// Keys is safe for concurrent use.
type Keys struct {
	settings  Settings
	own, bank openpgp.EntityList
	now       func() time.Time
}

// New reads the keys. It accepts one that has expired, because that must not keep a node from starting.
func New(s Settings, now func() time.Time) (*Keys, error) {
	switch {
	case s.Sign && s.PrivateKey == "":
		return nil, errors.New("sign needs privateKey")
	case (s.Encrypt || s.Verify) && len(s.BankKeys) == 0:
		return nil, errors.New("encrypt and verify need bankKeys")
	case s.Armor && !s.Sign && !s.Encrypt:
		return nil, errors.New("armor needs sign or encrypt")
	}
	k := &Keys{settings: s, now: now}
	for i, text := range s.BankKeys {
		keys, err := openpgp.ReadArmoredKeyRing(strings.NewReader(text))
		if err != nil || len(keys) == 0 || keys[0].PrivateKey != nil {
			return nil, fmt.Errorf("bankKeys[%d] must be a public key, as gpg --armor --export prints it", i)
		}
		k.bank = append(k.bank, keys...)
	}
	if s.PrivateKey == "" {
		return k, nil
	}
	k.own, _ = openpgp.ReadArmoredKeyRing(strings.NewReader(s.PrivateKey)) // Its error might quote the key.
	if len(k.own) == 0 || k.own[0].PrivateKey == nil {
		return nil, errors.New("privateKey must be a private key, as gpg --armor --export-secret-keys prints it")
	}
	for _, key := range k.own {
		if key.DecryptPrivateKeys([]byte(s.Passphrase)) != nil {
			return nil, errors.New("passphrase does not fit privateKey")
		}
	}
	return k, nil
}

// Protects reports whether [Keys.Protect] changes a file.
func (k *Keys) Protects() bool { return k.settings.Sign || k.settings.Encrypt }

// Protect signs a file with the first private key that can sign, and encrypts it to each key of the bank that can encrypt, as the
// settings say. Each call gives other bytes.
func (k *Keys) Protect(file rail.File) (rail.File, error) {
	if !k.Protects() {
		return file, nil
	}
	var message bytes.Buffer
	plain, err := k.writer(&message, &openpgp.FileHints{FileName: strings.TrimSuffix(file.Name, Extension)})
	if err == nil {
		_, err = plain.Write(file.Content)
		err = errors.Join(err, plain.Close())
	}
	file.MediaType, file.Content = "application/octet-stream", message.Bytes()
	if err == nil && k.settings.Armor {
		file.Content, err = armored(file.Content)
	}
	if err != nil {
		return rail.File{}, fmt.Errorf("the file cannot be signed or encrypted, so check whether a key under pgp has expired: %w", err)
	}
	return file, nil
}

// Extension ends the default name of a protected file.
const Extension = ".pgp"

func (k *Keys) writer(to io.Writer, hints *openpgp.FileHints) (io.WriteCloser, error) {
	var signers []*openpgp.Entity
	if k.settings.Sign {
		if signers = k.signers(k.own, k.now()); len(signers) == 0 {
			return nil, errors.New("privateKey has no valid key that can sign")
		}
		signers = signers[:1]
	}
	if !k.settings.Encrypt {
		return openpgp.Sign(to, signers, hints, k.config(k.now()))
	}
	recipients := k.recipients(k.bank, k.now())
	if len(recipients) == 0 {
		return nil, errors.New("bankKeys has no valid key that can encrypt")
	}
	return openpgp.Encrypt(to, recipients, nil, signers, hints, k.config(k.now()))
}

func armored(message []byte) ([]byte, error) {
	var text bytes.Buffer
	w, err := armor.Encode(&text, openpgp.MessageType, nil)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(message)
	err = errors.Join(err, w.Close())
	return append(text.Bytes(), '\n'), err
}
