package guard

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/auth"
)

const (
	// issuedKeysTTL is how long a revocation may take to reach a node.
	issuedKeysTTL = 2 * time.Second
	// issuedKeysGrace is how long a node trusts its last reading while the keys cannot be read. It outlasts a change of leader.
	issuedKeysGrace   = 15 * time.Second
	issuedKeysTimeout = time.Second
)

// generatedKey is the form that [NewKey] gives. The hub sees only the hash of an issued key, so this keeps out a short secret.
var generatedKey = regexp.MustCompile(`^phk_[a-z2-7]{8}_[A-Z2-7]{26}$`)

var errKeysUnreadable = errors.New("the issued API keys cannot be read now")

// issuedKeys caches the keys that staff have issued. They are read only when a request needs them. The zero value has none.
type issuedKeys struct {
	mu    sync.Mutex
	read  func(context.Context) ([]Key, error)
	index keyIndex
	// readAt is when the last successful read began, and triedAt when the last one of any kind did.
	readAt, triedAt time.Time
}

// AcceptIssuedKeys makes the guard accept the keys that read returns, beside those of its file.
func (g *Guard) AcceptIssuedKeys(read func(context.Context) ([]Key, error)) {
	g.issued.mu.Lock()
	defer g.issued.mu.Unlock()
	g.issued.read = read
}

// FileKeys returns the entries of the key file, in no order.
func (g *Guard) FileKeys() []Key { return slices.Collect(maps.Values(g.keys.get().byHash)) }

// get returns the last reading, with an error if that is too old to admit a request.
func (k *issuedKeys) get(ctx context.Context) (keyIndex, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.read == nil {
		return keyIndex{}, nil
	}
	if now := time.Now(); now.Sub(k.triedAt) >= issuedKeysTTL {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), issuedKeysTimeout) // Other requests wait for this read too.
		defer cancel()
		k.triedAt = now
		if keys, err := k.read(ctx); err == nil {
			k.index, k.readAt = indexOf(keys), now
		}
	}
	if time.Since(k.readAt) > issuedKeysGrace {
		return k.index, errKeysUnreadable
	}
	return k.index, nil
}

// keySubject looks in the file first, so that its keys work while the engine is down.
func (g *Guard) keySubject(ctx context.Context, secret string) (_ *auth.Subject, err error) {
	index := g.keys.get()
	if _, isInFile := index.byHash[hashKey(secret)]; !isInFile && generatedKey.MatchString(secret) {
		if index, err = g.issued.get(ctx); err != nil {
			return nil, err
		}
	}
	return index.subject(secret, time.Now(), g.inForce.Load().tenants)
}

// cannotBeJudged reports whether a credential may be valid, so that its caller should repeat the request.
func cannotBeJudged(err error) bool {
	return errors.Is(err, errProviderDown) || errors.Is(err, errKeysUnreadable)
}
