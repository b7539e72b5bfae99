package testkit

import (
	"database/sql"
	"testing"
)

// OpenDatabase opens a database for the test's own statements, and closes it when the test ends. In a SQLite file they wait for a lock,
// because even an idle owner takes one to close its connection.
func OpenDatabase(t testing.TB, driver, address string) *sql.DB {
	t.Helper()
	if driver == "sqlite" {
		address += "?_pragma=busy_timeout(60000)"
	}
	db, err := sql.Open(driver, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}
