//go:build integration || slow

package upgrade

import (
	"database/sql"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// postgresArchive has hubs whose operations stores are on PostgreSQL, and the dump of that database.
func postgresArchive(format int) string { return fmt.Sprintf("testdata/postgres%d.tar.gz", format) }

const dumpFile = "postgres.sql"

func writePostgresArchive(t *testing.T, binary string) {
	h := &hub{t: t, binary: binary, dir: t.TempDir(), postgres: ledgertest.PostgresFor(t)}
	must(t, h.postgres.Exec(t.Context(), "CREATE SCHEMA services; CREATE SCHEMA phee; CREATE SCHEMA products"))
	c := contents{Services: h.leaveServices(), Phee: h.leavePhee(), Products: h.leaveProducts()}
	h.runClient("pg_dump", "--no-owner", "--file", dumpFile)
	h.packWith(c, postgresArchive(formatOf(t, binary)))
}

// runClient runs a program of PostgreSQL in the hub's folder.
func (h *hub) runClient(program string, args ...string) {
	c := exec.Command(program, append(args, "--dbname", h.postgres.URL(""))...)
	c.Dir = h.dir
	if out, err := c.CombinedOutput(); err != nil {
		h.t.Fatalf("%s: %v\n%s", program, err, out)
	}
}

// PostgreSQL has its own migrations, and packs the facts and the histories of payments.
func TestStoresOnPostgreSQLOfTheRelease(t *testing.T) {
	if *release != "" {
		writePostgresArchive(t, *release)
	}
	t.Parallel()
	for _, format := range releasedFormats[productsFormat-1:] {
		t.Run(fmt.Sprint("format ", format), func(t *testing.T) {
			site, c := unpack[contents](t, postgresArchive(format))
			site.postgres = ledgertest.PostgresFor(t)
			site.runClient("psql", "--no-psqlrc", "--quiet", "--set", "ON_ERROR_STOP=1", "--single-transaction", "--file", dumpFile)
			for name, finish := range map[string]func(*hub){
				"finishes the services' work":              func(h *hub) { h.finishServices(c.Services) },
				"finishes hooks and agreements":            func(h *hub) { h.finishProducts(c.Products) },
				"finishes a flow of Payment Hub EE's jobs": func(h *hub) { h.finishPhee(c.Phee) },
			} {
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					finish(&hub{t: t, binary: site.binary, dir: site.dir, postgres: site.postgres, comparedFolders: map[string]bool{}})
				})
			}
		})
	}
}

// copyTables copies the tables that rowQueries read from a schema to SQLite. The queries find nothing in packed facts and histories.
func (h *hub) copyTables(schema string, to *sql.DB) {
	from, err := sql.Open("pgx", h.postgres.URL(schema))
	must(h.t, err)
	defer from.Close()
	for _, table := range strings.Fields("payments instances histories definitions incidents actions inbound batches positions") {
		rows, err := from.QueryContext(h.t.Context(), "SELECT * FROM "+table)
		must(h.t, err)
		columns, err := rows.Columns()
		must(h.t, err)
		_, err = to.ExecContext(h.t.Context(), fmt.Sprintf(`CREATE TABLE %s ("%s")`, table, strings.Join(columns, `", "`)))
		must(h.t, err)
		values, targets := make([]any, len(columns)), make([]any, len(columns))
		for i := range values {
			targets[i] = &values[i]
		}
		for rows.Next() {
			must(h.t, rows.Scan(targets...))
			_, err = to.ExecContext(h.t.Context(), "INSERT INTO "+table+" VALUES (?"+strings.Repeat(", ?", len(columns)-1)+")", values...)
			must(h.t, err)
		}
		must(h.t, rows.Err())
		must(h.t, rows.Close())
	}
}
