package reconcile

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"

	_ "modernc.org/sqlite" // registers the driver

	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// itemKind is the kind of an item in the scratch file.
type itemKind int

const (
	paymentItem itemKind = iota
	postingItem
	holdItem
	lineItem
	breakItem
	gapItem
	suspenseItem
)

// scratch is a temporary SQLite file that groups items by payment. After an error it does nothing, and err holds the first one.
type scratch struct {
	folder     string
	db         *sql.DB
	statements map[string]*sql.Stmt
	err        error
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
	s := &scratch{folder: folder, statements: map[string]*sql.Stmt{}}
	pragmas := url.Values{"_pragma": {"journal_mode(OFF)", "synchronous(OFF)", "locking_mode(EXCLUSIVE)", "cache_size(-16000)"}}
	if s.db, err = sql.Open("sqlite", "file:"+(&url.URL{Path: filepath.Join(folder, "items.db")}).EscapedPath()+"?"+pragmas.Encode()); err != nil {
		return nil, errors.Join(err, os.RemoveAll(folder))
	}
	s.db.SetMaxOpenConns(1)
	// The transaction is never committed: pages spill to the file when the cache is full.
	_, err = s.db.ExecContext(ctx, `
		CREATE TABLE items (key TEXT, kind INTEGER, id TEXT, wanted INTEGER, data BLOB, PRIMARY KEY (key, kind, id)) WITHOUT ROWID;
		CREATE TABLE aliases (name TEXT, key TEXT, data TEXT, PRIMARY KEY (name, key)) WITHOUT ROWID;
		BEGIN`)
	if err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

func (s *scratch) close() error { return errors.Join(s.db.Close(), os.RemoveAll(s.folder)) }

func (s *scratch) fail(err error) {
	if s.err == nil && err != nil {
		s.err = fmt.Errorf("scratch file: %w", err)
	}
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

// add stores an item unless it is there already. A wanted item makes its group part of the comparison.
func (s *scratch) add(key string, kind itemKind, id string, wanted bool, item any) {
	data, err := json.Marshal(item)
	s.fail(err)
	s.exec("INSERT INTO items VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET wanted = max(wanted, excluded.wanted)",
		key, int(kind), id, wanted, data)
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

// has reports whether a key has a payment or an open break.
func (s *scratch) has(key string) bool {
	return s.texts("SELECT key FROM items WHERE key = ? AND kind IN (?, ?) LIMIT 1", key, int(paymentItem), int(breakItem)) != nil
}

// resolve returns the payment of the first name that has exactly one, or the zero value. A payment's own key is never ambiguous.
func (s *scratch) resolve(names ...string) (a alias) {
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
			s.fail(json.Unmarshal([]byte(found[0]), &a))
			break
		}
	}
	return a
}

// unmatched returns, sorted, the next keys that have a wanted posting, hold or break, and no payment.
func (s *scratch) unmatched(after string) []string {
	return s.texts(`SELECT key FROM items WHERE key > ? GROUP BY key HAVING max(wanted AND kind <> ?) AND min(kind) <> ?
		ORDER BY key LIMIT 1000`, after, int(lineItem), int(paymentItem))
}

// eachName visits, in batches, the aliases of the payments and then the keys that have no payment.
func (s *scratch) eachName(visit func(names []string) error) error {
	for _, query := range []string{
		"SELECT DISTINCT name FROM aliases WHERE name > ? ORDER BY name LIMIT 1000",
		fmt.Sprintf("SELECT key FROM items WHERE key > ? GROUP BY key HAVING min(kind) <> %d ORDER BY key LIMIT 1000", paymentItem),
	} {
		for names := s.texts(query, ""); names != nil; names = s.texts(query, names[len(names)-1]) {
			if err := visit(names); err != nil {
				return err
			}
		}
	}
	return s.err
}

// eachGroup visits the groups that have a wanted item, ordered by key. visit must not use the scratch file.
func (s *scratch) eachGroup(visit func(*group) error) error {
	if s.err != nil {
		return s.err
	}
	rows, err := s.db.Query("SELECT key, kind, wanted, data FROM items ORDER BY key, kind, id")
	if err != nil {
		return err
	}
	defer rows.Close()
	g, wanted := &group{}, false
	for rows.Next() {
		var key string
		var kind itemKind
		var itemWanted bool
		var data sql.RawBytes
		if err := rows.Scan(&key, &kind, &itemWanted, &data); err != nil {
			return err
		}
		if key != g.key {
			if wanted {
				if err := visit(g); err != nil {
					return err
				}
			}
			g, wanted = &group{key: key}, false
		}
		wanted = wanted || itemWanted
		if err := g.add(kind, data); err != nil {
			return err
		}
	}
	if err := rows.Err(); err != nil || !wanted {
		return err
	}
	return visit(g)
}

func (g *group) add(kind itemKind, data []byte) error {
	switch kind {
	case paymentItem:
		return appendJSON(&g.payments, data)
	case postingItem:
		return appendJSON(&g.postings, data)
	case holdItem:
		return appendJSON(&g.holds, data)
	case gapItem:
		return appendJSON(&g.gaps, data)
	case suspenseItem:
		return appendJSON(&g.suspense, data)
	case breakItem:
		return appendJSON(&g.breaks, data)
	}
	return appendJSON(&g.lines, data)
}

func appendJSON[T any](list *[]T, data []byte) error {
	*list = append(*list, *new(T))
	return json.Unmarshal(data, &(*list)[len(*list)-1])
}
