package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"filippo.io/age"
)

const (
	// encryptedFormat is the format of a manifest whose parts are encrypted, so that an older payhub reports it as incompatible.
	encryptedFormat = 2
	// encryptedPartSize is small because a part is encrypted in memory: a store needs its size, and may read it twice.
	encryptedPartSize = 8 << 20
)

// ErrEncrypted means that a backup is encrypted and no identity was given.
var ErrEncrypted = errors.New("the backup is encrypted")

// ErrWrongKey means that none of the identities belongs to a recipient of the backup.
var ErrWrongKey = errors.New("the backup is encrypted for another key")

// keyed is a store with the age keys that Upload and Download use. Only the files of partitions are encrypted, so listing
// and deleting backups need no key.
type keyed struct {
	Store
	recipients []age.Recipient
	identities []age.Identity
}

func keysOf(s Store) keyed {
	if k, ok := s.(*keyed); ok {
		return *k
	}
	return keyed{Store: s}
}

// WithRecipients returns a store into which Upload writes files encrypted for age public keys. The private key of any of them decrypts.
func WithRecipients(s Store, recipients []string) (Store, error) {
	k := keysOf(s)
	k.recipients = nil
	for i, text := range recipients {
		//lint:ignore SA1019 Sites have X25519 keys.
		parsed, err := age.ParseRecipients(strings.NewReader(strings.TrimSpace(text)))
		if err != nil { // not quoted: it may be a private key
			return nil, fmt.Errorf("entry %d is not an age public key: use what age-keygen -y prints, which begins with age1", i+1)
		}
		k.recipients = append(k.recipients, parsed...)
	}
	if len(recipients) > 0 {
		if _, err := k.encrypt(strings.NewReader("")); err != nil { // some kinds of keys cannot be mixed
			return nil, err
		}
	}
	return &k, nil
}

// WithIdentities returns a store from which Download decrypts with the private keys in an age identity file.
// Backups that are not encrypted are read as before.
func WithIdentities(s Store, file io.Reader) (Store, error) {
	k := keysOf(s)
	var err error
	if k.identities, err = age.ParseIdentities(file); err != nil { // not quoted: it may hold a private key
		return nil, errors.New("it is not an age identity file: use what age-keygen writes, with lines that begin with AGE-SECRET-KEY-")
	}
	return &k, nil
}

// EncryptingForIdentities returns a store that encrypts what it writes for the identities that it decrypts with.
func EncryptingForIdentities(s Store) Store {
	k := keysOf(s)
	k.recipients = nil
	for _, identity := range k.identities {
		switch key := identity.(type) {
		case *age.X25519Identity:
			k.recipients = append(k.recipients, key.Recipient())
		case *age.HybridIdentity: // age does not mix it with other kinds
			k.recipients = []age.Recipient{key.Recipient()}
			return &k
		}
	}
	return &k
}

func (k keyed) encrypt(plain io.Reader) (*bytes.Reader, error) {
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, k.recipients...)
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(w, plain)
	err = errors.Join(err, w.Close())
	return bytes.NewReader(sealed.Bytes()), err
}

// decrypt reads a whole part first, so that an error of the store is not taken for damage.
func (k keyed) decrypt(name string, in io.Reader) (*bytes.Buffer, error) {
	sealed, err := io.ReadAll(io.LimitReader(in, 2*encryptedPartSize))
	if err != nil {
		return nil, err
	}
	return k.open(name, sealed)
}

func (k keyed) open(name string, sealed []byte) (*bytes.Buffer, error) {
	var plain bytes.Buffer
	r, err := age.Decrypt(bytes.NewReader(sealed), k.identities...)
	if noMatch := (*age.NoIdentityMatchError)(nil); errors.As(err, &noMatch) {
		return nil, fmt.Errorf("%s: %w", name, ErrWrongKey)
	}
	if err == nil {
		_, err = plain.ReadFrom(r)
	}
	if err != nil {
		return nil, &DamagedError{Objects: []string{name}, Reason: "it cannot be decrypted"}
	}
	return &plain, nil
}

// Encrypt encrypts an object for the recipients of a store. If the store has none, encrypted is false and the object stays as it is.
func Encrypt(s Store, plain []byte) (object []byte, encrypted bool, err error) {
	k := keysOf(s)
	if len(k.recipients) == 0 {
		return plain, false, nil
	}
	sealed, err := k.encrypt(bytes.NewReader(plain))
	if err != nil {
		return nil, false, err
	}
	object, err = io.ReadAll(sealed)
	return object, true, err
}

// Decrypt undoes [Encrypt] with the identities of a store. Errors: ErrEncrypted, ErrWrongKey and *DamagedError.
func Decrypt(s Store, name string, sealed []byte) ([]byte, error) {
	k := keysOf(s)
	if len(k.identities) == 0 {
		return nil, ErrEncrypted
	}
	plain, err := k.open(name, sealed)
	if err != nil {
		return nil, err
	}
	return plain.Bytes(), nil
}
