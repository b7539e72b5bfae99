//go:build integration || slow

package cli

import (
	"net/url"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/chaos/network"
)

// The PostgreSQL server of the operations store gets slow, is stopped and started, and has a full disk. Payments go on each time; health
// and console say what is wrong and what to do; afterwards the lists have every payment.
func TestPaymentsGoOnWithoutTheDatabase(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	direct, err := server.Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	address, err := url.Parse(direct)
	if err != nil {
		t.Fatal(err)
	}
	between := network.NewProxies()
	defer between.Close()
	const database = 1
	if address.Host, err = between.Open(database, address.Host); err != nil {
		t.Fatal(err)
	}
	schema := address.Query().Get("search_path")
	n := startDev(t, map[string]any{"operations.store": address.String()})
	var paid []string
	pay := func() { paid = append(paid, n.pay(t)) }
	pay()
	n.listed(t, paid)

	for _, c := range []struct {
		what, reason string // what is said; empty where the store only falls behind
		harm, mend   func() error
	}{
		{
			"a slow server", "",
			func() error {
				between.SetBoth(network.Anyone, database, network.Rule{Delay: 400 * time.Millisecond})
				return nil
			},
			func() error { between.Heal(); return nil },
		},
		{"a server that is stopped", "connect", server.Kill, func() error { return server.Start(t.Context()) }},
		{
			"a full disk", "No space left on device",
			func() error {
				return server.Exec(t.Context(), `CREATE FUNCTION `+schema+`.full() RETURNS trigger LANGUAGE plpgsql AS
					$$ BEGIN RAISE EXCEPTION 'could not extend file: No space left on device' USING ERRCODE = 'disk_full'; END $$;
					CREATE TRIGGER full_disk BEFORE INSERT ON `+schema+`.histories EXECUTE FUNCTION `+schema+`.full()`)
			},
			func() error { return server.Exec(t.Context(), `DROP TRIGGER full_disk ON `+schema+`.histories`) },
		},
	} {
		if err := c.harm(); err != nil {
			t.Fatalf("%s: %v", c.what, err)
		}
		pay()
		pay()
		if c.reason != "" {
			n.says(t, "operations-store", c.reason)
		}
		if err := c.mend(); err != nil {
			t.Fatalf("%s: %v", c.what, err)
		}
		n.listed(t, paid)
	}
}
