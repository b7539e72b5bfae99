// Package ledger is payhub's reference account system: a durable double-entry ledger, in one SQLite file or on PostgreSQL, that
// keeps every rule of the account-system contract. payhub dev runs one per tenant; the conformance kit measures other systems against it.
//
// Every movement is a journal of entries that sums to zero: a customer's account on one side, the institution's clearing account
// of the currency ("clearing:USD", what it owes to or is owed by the scheme) on the other. An answer is given only after the
// commit that holds it has been fsynced; what arrives while a commit is under way goes into the next one together.
//
// This package is not part of the supported API, and may change in any release.
package ledger

import (
	"cmp"
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/platform/gather"
)

//go:embed migrations/*/*.sql
var migrations embed.FS

// Options are what a ledger is opened with.
type Options struct {
	// Path is where the books are: a SQLite file, which is made when it is missing (beside it SQLite keeps PATH-wal and PATH-shm), or
	// postgres://user:password@host/database. Each institution has books of its own: a database, or a schema of one
	// (…?search_path=NAME), which must be there. Tables are made and migrated. Several processes may open the same books on
	// PostgreSQL; the server's fsync must be on.
	Path string
	// Now is the clock of the books. Nil means time.Now.
	Now func() time.Time
	// OnDown, unless nil, lets Open succeed while a PostgreSQL server is down, and gets the cause. Operations are NotSent until it is up.
	// Each write and each call of Health tries to connect and to migrate. A wrong login, database or schema still fails Open.
	OnDown func(error)
	// Owner, unless empty, names the tenant that books on PostgreSQL belong to. The first owner is recorded in them. With another one,
	// Open and all operations fail with ErrOtherOwner, unless the books were in use before owners were recorded.
	Owner string
	// Connections bounds the connections to PostgreSQL: one writes, and the others read. It is at least 2; 0 is DefaultConnections.
	// Idle ones are closed within seconds.
	Connections int
}

// Ledger is one institution's books. It implements ams.System and is safe for concurrent use.
type Ledger struct {
	now      func() time.Time
	writes   *sql.DB
	reads    *reader
	parties  *gather.Reader[ams.PartyID, *ams.Party] // nil for a file
	identity *atomic.Pointer[string]
	witness  *atomic.Pointer[Witness]
	store    store
	queue    chan request
	stop     chan struct{}
	ended    chan struct{}

	closing sync.Once
	closed  error
}

var _ ams.System = (*Ledger)(nil)

// ErrClosed is the cause of the NotSent outcome of everything that is asked of a ledger after Close.
var ErrClosed = errors.New("the ledger is closed (open it again)")

// readers is how many reads run side by side; they do not wait for the writer.
const readers = 4

// Open opens the books at options.Path, creating or migrating them, and starts their writer. The caller closes the ledger.
func Open(ctx context.Context, options Options) (*Ledger, error) {
	if options.Path == "" {
		return nil, errors.New("open ledger: no path (name the SQLite file of the books)")
	}
	if options.Connections < 0 || options.Connections == 1 {
		return nil, fmt.Errorf("open ledger: connections is %d, and must be at least 2", options.Connections)
	}
	l := &Ledger{now: options.Now, queue: make(chan request), stop: make(chan struct{}), ended: make(chan struct{})}
	if l.now == nil {
		l.now = time.Now
	}
	var err error
	if l.store, err = openStore(options.Path, options.Owner); err != nil {
		return nil, fmt.Errorf("open ledger on PostgreSQL: %w", err)
	}
	name := options.Path
	if l.store.remote {
		name = "on PostgreSQL" // the address holds a password
	}
	if l.writes, err = l.store.openWrites(); err != nil {
		return nil, fmt.Errorf("open ledger %s: %w", name, err)
	}
	w, err := newWriter(ctx, l.writes, l.store)
	down := err != nil && l.store.remote && !misconfigured(err)
	if down && options.OnDown != nil {
		options.OnDown(err)
	} else if err != nil {
		return nil, errors.Join(fmt.Errorf("open ledger %s: %w", name, err), w.close(), l.writes.Close())
	}
	l.identity, l.witness = &w.identity, &w.witness
	if l.reads, err = l.store.openReader(cmp.Or(options.Connections, DefaultConnections) - 1); err != nil {
		return nil, errors.Join(fmt.Errorf("open ledger %s: %w", name, err), w.close(), l.writes.Close())
	}
	if l.store.remote {
		l.parties = gather.NewReader(l.readPartiesOnServer)
	}
	go func() {
		defer close(l.ended)
		l.write(w)
	}()
	return l, nil
}

// Identity returns the random id that the books were given once. A copy or a standby has the same one. It is read with each new
// connection, so this call reaches the database only if there has never been one.
func (l *Ledger) Identity(ctx context.Context) (string, error) {
	if l.identity.Load() == nil {
		if err := l.Health(ctx); err != nil {
			return "", err
		}
	}
	return *l.identity.Load(), nil
}

// Close ends the writer after what it has taken is answered, and closes the file. Later operations are NotSent with ErrClosed.
func (l *Ledger) Close() error {
	l.closing.Do(func() {
		close(l.stop)
		<-l.ended
		l.closed = errors.Join(l.reads.Close(), l.writes.Close())
	})
	return l.closed
}

// Capabilities says what the reference ledger can do: everything but fees.
func (l *Ledger) Capabilities() ams.Capabilities {
	return ams.Capabilities{
		NativeHold: true, PartialBook: true, ExpiryVisible: true, StatusByReference: true,
		ReplaysDuplicates: true, Fences: true, Reverse: true, HoldSurvivesFreeze: true, Transfers: true,
	}
}

// Health goes the way of a write: it fails when the books cannot be written any more, or a synchronous standby is missing.
// It checks the marks of a [Witness], but does not fail because that has stopped the ledger.
func (l *Ledger) Health(ctx context.Context) error {
	return query(withoutAdmission(ctx), l, &readSet{}, doNothing).Err()
}
