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
)

// itemKind is the kind of an item in the scratch file.
type itemKind int

const (
	paymentItem itemKind = iota
	postingItem
	holdItem
	lineItem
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
		CREATE TABLE items (key TEXT, kind INTEGER, id TEXT, today INTEGER, data BLOB, PRIMARY KEY (key, kind, id)) WITHOUT ROWID;
		CREATE TABLE aliases (name TEXT PRIMARY KEY, key TEXT) WITHOUT ROWID;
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

// add stores an item unless it is there already. An item of today makes its group part of the comparison.
func (s *scratch) add(key string, kind itemKind, id string, today bool, item any) {
	data, err := json.Marshal(item)
	s.fail(err)
	s.exec("INSERT OR IGNORE INTO items VALUES (?, ?, ?, ?, ?)", key, int(kind), id, today, data)
}

func (s *scratch) addAlias(name, key string) {
	s.exec("INSERT OR IGNORE INTO aliases VALUES (?, ?)", name, key)
}

// hasPayment reports whether a key has a payment.
func (s *scratch) hasPayment(key string) bool {
	return s.texts("SELECT key FROM items WHERE key = ? AND kind = ? LIMIT 1", key, int(paymentItem)) != nil
}

// resolve returns the key of the payment with an id or alias, or "".
func (s *scratch) resolve(name string) string {
	if s.hasPayment(name) {
		return name
	}
	if keys := s.texts("SELECT key FROM aliases WHERE name = ?", name); keys != nil {
		return keys[0]
	}
	return ""
}

// unmatched returns the next keys that have a posting or hold of today and no payment.
func (s *scratch) unmatched(after string) []string {
	return s.texts(`SELECT key FROM items WHERE key > ? GROUP BY key HAVING max(today AND kind <> ?) AND min(kind) <> ? ORDER BY key LIMIT 1000`,
		after, int(lineItem), int(paymentItem))
}

// eachGroup visits the groups that have an item of today, ordered by key. visit must not use the scratch file.
func (s *scratch) eachGroup(visit func(*group) error) error {
	if s.err != nil {
		return s.err
	}
	rows, err := s.db.Query("SELECT key, kind, today, data FROM items ORDER BY key, kind, id")
	if err != nil {
		return err
	}
	defer rows.Close()
	g, wanted := &group{}, false
	for rows.Next() {
		var key string
		var kind itemKind
		var today bool
		var data sql.RawBytes
		if err := rows.Scan(&key, &kind, &today, &data); err != nil {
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
		wanted = wanted || today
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
	}
	return appendJSON(&g.lines, data)
}

func appendJSON[T any](list *[]T, data []byte) error {
	*list = append(*list, *new(T))
	return json.Unmarshal(data, &(*list)[len(*list)-1])
}
