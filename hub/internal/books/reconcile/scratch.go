package reconcile

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"net/url"
	"os"
	"path/filepath"

	_ "modernc.org/sqlite" // registers the driver

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/rowmatch"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// scratch has the items of a run, and a temporary SQLite file that finds its payments by their names.
type scratch struct {
	*items
	folder     string
	db         *sql.DB
	statements map[string]*sql.Stmt
}

// openScratch creates a scratch file in a new folder below parent.
func openScratch(ctx context.Context, parent string) (*scratch, error) {
	if err := os.MkdirAll(parent, 0o700); err != nil {
		return nil, err
	}
	folder, err := os.MkdirTemp(parent, "run")
	if err != nil {
		return nil, err
	}
	s := &scratch{items: newItems(folder), folder: folder, statements: map[string]*sql.Stmt{}}
	pragmas := url.Values{"_pragma": {"journal_mode(OFF)", "synchronous(OFF)", "locking_mode(EXCLUSIVE)", "cache_size(-16000)"}}
	if s.db, err = sql.Open("sqlite", "file:"+(&url.URL{Path: filepath.Join(folder, "items.db")}).EscapedPath()+"?"+pragmas.Encode()); err != nil {
		return nil, errors.Join(err, os.RemoveAll(folder))
	}
	s.db.SetMaxOpenConns(1)
	// The transaction is never committed: pages spill to the file when the cache is full.
	_, err = s.db.ExecContext(ctx, `
		CREATE TABLE nameless (key TEXT PRIMARY KEY) WITHOUT ROWID;
		CREATE TABLE aliases (name TEXT, key TEXT, data TEXT, PRIMARY KEY (name, key)) WITHOUT ROWID;
		BEGIN`)
	if err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

func (s *scratch) close() error {
	return errors.Join(s.items.close(), s.db.Close(), os.RemoveAll(s.folder))
}

func (s *scratch) prepare(query string) *sql.Stmt {
	if s.statements[query] == nil && s.err == nil {
		prepared, err := s.db.Prepare(query)
		s.statements[query] = prepared
		s.fail(err)
	}
	return s.statements[query]
}

func (s *scratch) exec(query string, args ...any) {
	if prepared := s.prepare(query); s.err == nil {
		_, err := prepared.Exec(args...)
		s.fail(err)
	}
}

// texts returns the one column of a query.
func (s *scratch) texts(query string, args ...any) (all []string) {
	prepared := s.prepare(query)
	if s.err != nil {
		return nil
	}
	rows, err := prepared.Query(args...)
	if s.fail(err); err != nil {
		return nil
	}
	defer rows.Close()
	for rows.Next() {
		var text string
		s.fail(rows.Scan(&text))
		all = append(all, text)
	}
	s.fail(rows.Err())
	return all
}

// alias is what a name leads to: the key of a payment, and what the survey of a statement needs of it.
type alias struct {
	Key string
	transit
	Started, Completed int64
	Refund             bool `json:",omitempty"`
}

func (s *scratch) addAliases(names []string, a alias) {
	data, err := json.Marshal(a)
	s.fail(err)
	for _, name := range names {
		s.exec("INSERT OR IGNORE INTO aliases VALUES (?, ?, ?)", name, a.Key, string(data))
	}
}

// addNameless notes the key of an open break, or of another tenant's payment, which have no aliases.
func (s *scratch) addNameless(key string) { s.exec("INSERT OR IGNORE INTO nameless VALUES (?)", key) }

// has reports whether a key has a payment or an open break.
func (s *scratch) has(key string) bool {
	return s.texts("SELECT key FROM aliases WHERE name = ? AND key = name UNION ALL SELECT key FROM nameless WHERE key = ?", key, key) != nil
}

// resolve returns the payment of the first name that has exactly one, or the zero value. A payment's own key is never ambiguous.
func (s *scratch) resolve(names ...string) alias {
	for _, name := range names {
		found := s.texts("SELECT data FROM aliases WHERE name = ? LIMIT 2", name)
		if len(found) == 0 && rowmatch.Canonical(name) != name {
			name = rowmatch.Canonical(name)
			found = s.texts("SELECT data FROM aliases WHERE name = ? LIMIT 2", name)
		}
		if key, _ := splitReference(name); len(found) > 1 || len(found) == 0 && key != name {
			found = s.texts("SELECT data FROM aliases WHERE name = ? AND key = name", key)
		}
		if len(found) == 1 {
			a, err := fastjson.Decode[alias]([]byte(found[0]))
			s.fail(err)
			return a
		}
	}
	return alias{}
}

// maxNamesakes bounds what is read of a name, because any number of payments may have a caller's reference.
const maxNamesakes = 16

// returnsNamed has the keys of the returns with an id, by their places. Such an id is unique only at one rail.
func (s *scratch) returnsNamed(id string) map[string]string {
	keys := map[string]string{}
	for _, data := range s.texts("SELECT data FROM aliases WHERE name = ? LIMIT ?", id, maxNamesakes) {
		a, err := fastjson.Decode[alias]([]byte(data))
		s.fail(err)
		if a.Returns != "" {
			keys[a.Place] = a.Key
		}
	}
	return keys
}

// paymentOfBooking returns the key of the payment that a row is booked to, or "".
func (s *scratch) paymentOfBooking(b ops.Booking) string {
	if key := s.resolve(b.Reference).Key; key != "" {
		return key
	}
	return s.returnsNamed(b.Reference)[b.Place]
}

// eachAlias visits the names of the payments in batches.
func (s *scratch) eachAlias(visit func(names []string) error) error {
	const query = "SELECT DISTINCT name FROM aliases WHERE name > ? ORDER BY name LIMIT ?"
	for names := s.texts(query, "", namesPerBatch); names != nil; names = s.texts(query, names[len(names)-1], namesPerBatch) {
		if err := visit(names); err != nil {
			return err
		}
	}
	return s.err
}
