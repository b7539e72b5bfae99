package guard

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/auth"
)

// keyPrefix begins every API key, so that secret scanners and the guard can recognize one.
const keyPrefix = "phk_"

// Key is an entry of the API key file. It does not contain the key.
type Key struct {
	// ID is the visible start of the key.
	ID string `json:"id"`
	// Name is the caller. Several keys share it during a rotation.
	Name string `json:"name"`
	// Owner is the name or the subject (sub) of the user who holds the key, and so cannot approve what it requests.
	Owner string `json:"owner,omitempty"`
	auth.Assignment
	// Hash is the SHA-256 of the key, in hex. A key has 130 random bits, so it needs no slow hash.
	Hash    string    `json:"sha256"`
	Expires time.Time `json:"expires"`
	Revoked bool      `json:"revoked,omitempty"`
}

var keyName = regexp.MustCompile(`^[\w.-]{1,64}$`)

// NewKey returns a new key and its entry.
func NewKey(name string, a auth.Assignment, expires time.Time) (secret string, entry Key, err error) {
	id := keyPrefix + strings.ToLower(rand.Text()[:8])
	secret = id + "_" + rand.Text()
	entry = Key{ID: id, Name: name, Assignment: a, Hash: hashKey(secret), Expires: expires.UTC().Truncate(time.Second)}
	return secret, entry, entry.Check()
}

func hashKey(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// Check returns an error if the entry is not that of a valid key.
func (k Key) Check() error {
	switch {
	case !keyName.MatchString(k.Name):
		return errors.New("a name has 1 to 64 letters, digits, dots, hyphens and underscores")
	case k.Role == auth.Operator || k.Role == auth.Approver:
		return fmt.Errorf("a key cannot have the role %s: maker-checker needs to know the user", k.Role)
	case k.Role == auth.PaymentClient && len(k.Tenants) == 0:
		return errors.New("a payment client's key needs a tenant")
	case len(k.Hash) != 2*sha256.Size || k.Expires.IsZero():
		return errors.New("an entry needs sha256 and expires")
	}
	return k.Validate()
}

// ParseKeys reads an API key file, which is a JSON list.
func ParseKeys(content []byte) (keys []Key, err error) {
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.DisallowUnknownFields() // a misspelt limit must not grant everything
	if err := decoder.Decode(&keys); err != nil {
		return nil, fmt.Errorf("not a JSON list of keys: %w", err)
	}
	for _, k := range keys {
		if err := k.Check(); err != nil {
			return nil, fmt.Errorf("key %q: %w", k.ID, err)
		}
	}
	return keys, nil
}

// keyIndex has the keys of a file by their hashes, and by the names of their subjects.
type keyIndex struct {
	byHash    map[string]Key
	bySubject map[string][]Key
}

func indexKeys(content []byte) (keyIndex, error) {
	keys, err := ParseKeys(content)
	return indexOf(keys), err
}

func indexOf(keys []Key) keyIndex {
	index := keyIndex{byHash: map[string]Key{}, bySubject: map[string][]Key{}}
	for _, k := range keys {
		index.byHash[k.Hash] = k
	}
	for _, k := range index.byHash {
		index.bySubject[keyNamePrefix+k.Name] = append(index.bySubject[keyNamePrefix+k.Name], k)
	}
	return index
}

// CheckTenants fails if the key names a tenant that is not among the known ones. A node that knows none cannot tell.
func (k Key) CheckTenants(known []string) error {
	for _, id := range k.Tenants {
		if len(known) > 0 && !slices.Contains(known, id) {
			return fmt.Errorf("the API key %s names the tenant %q, which is not in hub.tenants", k.ID, id)
		}
	}
	return nil
}

// subject rejects a key with an unknown tenant by itself. Rejecting its file would also ignore the revocations in it.
func (index keyIndex) subject(secret string, now time.Time, tenants []string) (*auth.Subject, error) {
	switch k, known := index.byHash[hashKey(secret)]; {
	case !known:
		return nil, errors.New("the API key is unknown")
	case k.Revoked:
		return nil, fmt.Errorf("the API key %s is revoked", k.ID)
	case !now.Before(k.Expires):
		return nil, fmt.Errorf("the API key %s has expired", k.ID)
	default:
		if err := k.CheckTenants(tenants); err != nil {
			return nil, err
		}
		s := auth.NewSubject(keyNamePrefix+k.Name, "key", k.Assignment)
		s.Owner = k.Owner
		return s, nil
	}
}

// ReadValidKeys returns the keys of a file that are not revoked. The file's name may be empty.
func ReadValidKeys(file string) ([]Key, error) {
	if file == "" {
		return nil, nil
	}
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	keys, err := ParseKeys(content)
	return slices.DeleteFunc(keys, func(k Key) bool { return k.Revoked }), err
}
