package places

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
)

// Identity names a system by its kind, its address and the tenant's account there. It is a short digest, because every journal keeps
// it. The scheme, the credentials and the query of the address do not count.
func Identity(kind, address, account string) string {
	if parsed, err := url.Parse(address); err == nil && parsed.Host != "" {
		address = strings.ToLower(parsed.Host) + strings.TrimSuffix(parsed.Path, "/")
	}
	sum := sha256.Sum256([]byte(kind + "\x00" + address + "\x00" + account))
	return hex.EncodeToString(sum[:5])
}

// HostOf returns the host and port of an address, or "". The rest of an address may contain a secret.
func HostOf(address string) string {
	parsed, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return parsed.Host
}

// The names of the entries in a place's register of identities. That of a move is followed by the id of the operator's action.
const (
	entryOriginal = "original"
	entryMoved    = "moved "
)

type identityEntry struct {
	Identity string `json:"identity"`
}

// moves caches that register. It is read only if a payment has not recorded the current identity, or its place has no trace of a request.
type moves struct {
	mu     sync.Mutex
	readAt time.Time
	known  knownMoves
}

type knownMoves struct {
	original    string
	confirmedAt map[string]time.Time // by identity
}

func (d *Directory) identities(at payment.Place) register.Register {
	return register.Register{Engine: d.Engine, Key: sdk.OnceKey{Tenant: at.Tenant, API: "place.identity", Key: at.String()}}
}

func (d *Directory) readMoves(ctx context.Context, at payment.Place) (knownMoves, error) {
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout)
	defer cancel()
	m := &d.Find(at).moves
	m.mu.Lock()
	known, fresh := m.known, d.Now().Sub(m.readAt) < pauseTTL
	m.mu.Unlock()
	if fresh {
		return known, nil
	}
	entries, err := d.identities(at).Read(ctx)
	if err != nil {
		return knownMoves{}, err
	}
	known = knownMoves{confirmedAt: map[string]time.Time{}}
	for _, e := range entries {
		var entry identityEntry
		if err := json.Unmarshal(e.Variables, &entry); err != nil {
			return knownMoves{}, err
		}
		if e.Name == entryOriginal {
			known.original = entry.Identity
		}
		if strings.HasPrefix(e.Name, entryMoved) {
			known.confirmedAt[entry.Identity] = e.At
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.known, m.readAt = known, d.Now()
	return known, nil
}

// record appends the current identity of a place, once for each name.
func (d *Directory) record(ctx context.Context, at payment.Place, name string) error {
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout)
	defer cancel()
	current, err := d.Current(ctx, at)
	if err != nil {
		return err
	}
	err = d.identities(at).Append(ctx, register.Pin(), sdk.Append{Name: name, Variables: identityEntry{current}, Unique: true})
	m := &d.Find(at).moves
	m.mu.Lock()
	defer m.mu.Unlock()
	m.readAt = time.Time{}
	return err
}

// Current implements executor.Identities.
func (d *Directory) Current(ctx context.Context, at payment.Place) (string, error) {
	p := d.Find(at)
	if p == nil {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, callbackTimeout)
	defer cancel()
	return p.Identify(ctx)
}

// Original implements executor.Identities. The first call after an upgrade stores the current identity.
func (d *Directory) Original(ctx context.Context, at payment.Place) (string, error) {
	known, err := d.readMoves(ctx, at)
	if err != nil || known.original != "" {
		return known.original, err
	}
	if err := d.record(ctx, at, entryOriginal); err != nil {
		return "", err
	}
	known, err = d.readMoves(ctx, at)
	return known.original, err
}

// Confirmations implements executor.Identities.
func (d *Directory) Confirmations(ctx context.Context, at payment.Place) (map[string]time.Time, error) {
	known, err := d.readMoves(ctx, at)
	return known.confirmedAt, err
}

// ConfirmMove lets the payments that are open now continue at the system that this node has for a place, once for each action.
func (d *Directory) ConfirmMove(ctx context.Context, at payment.Place, action string) error {
	return d.record(ctx, at, entryMoved+action)
}
