package reexport

import (
	"context"
	"database/sql"
	"errors"
	"net/url"
	"os"
	"path/filepath"

	_ "modernc.org/sqlite" // registers the driver

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/payment/entry"
)

// journals stands in for the engine, from which an exporter reads the earlier entries of a payment. A payment may change months after
// its end, so the entries are kept on disk.
type journals struct {
	folder string
	db     *sql.DB
}

func openJournals(ctx context.Context, work string) (*journals, error) {
	folder, err := os.MkdirTemp(work, "payhub-export-")
	if err != nil {
		return nil, err
	}
	file := url.URL{Path: filepath.Join(folder, "journals.db")}
	pragmas := url.Values{"_pragma": {"journal_mode(OFF)", "synchronous(OFF)", "locking_mode(EXCLUSIVE)"}}
	db, err := sql.Open("sqlite", "file:"+file.EscapedPath()+"?"+pragmas.Encode())
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(folder))
	}
	db.SetMaxOpenConns(1)
	j := &journals{folder: folder, db: db}
	// The transaction is never committed: pages spill to the file when the cache is full.
	const create = `CREATE TABLE entries (owner INTEGER, sequence INTEGER, at INTEGER, kind TEXT, name TEXT, ref INTEGER, variables BLOB,
		PRIMARY KEY (owner, sequence)); BEGIN`
	if _, err := db.ExecContext(ctx, create); err != nil {
		return nil, errors.Join(err, j.close())
	}
	return j, nil
}

func (j *journals) close() error { return errors.Join(j.db.Close(), os.RemoveAll(j.folder)) }

func (j *journals) add(ctx context.Context, batch *record.Batch) error {
	for i := range batch.Records {
		r := &batch.Records[i]
		if !entry.IsRecord(r) {
			continue
		}
		e := r.Value.(*record.Journal)
		const insert = "INSERT OR REPLACE INTO entries VALUES (?, ?, ?, ?, ?, ?, ?)"
		if _, err := j.db.ExecContext(ctx, insert, r.Key, e.Sequence, r.Timestamp, e.Kind, e.Name, e.Ref, []byte(e.Variables)); err != nil {
			return err
		}
	}
	return nil
}

func (j *journals) dropPartition(ctx context.Context, partition int32) error {
	_, err := j.db.ExecContext(ctx, "DELETE FROM entries WHERE owner >= ? AND owner < ?", record.Key(partition, 0), record.Key(partition+1, 0))
	return err
}

// read returns a journal from its first entry up to the first one that is missing.
func (j *journals) read(ctx context.Context, owner int64) (entries []record.JournalEntry, err error) {
	const query = "SELECT sequence, at, kind, name, ref, variables FROM entries WHERE owner = ? ORDER BY sequence"
	rows, err := j.db.QueryContext(ctx, query, owner)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var sequence int
		var e record.JournalEntry
		if err := rows.Scan(&sequence, &e.At, &e.Kind, &e.Name, &e.Ref, (*[]byte)(&e.Variables)); err != nil {
			return nil, err
		}
		if sequence != len(entries)+1 {
			break
		}
		entries = append(entries, e)
	}
	return entries, rows.Err()
}
