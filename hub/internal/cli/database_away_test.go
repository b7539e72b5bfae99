package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/test/chaos/network"
)

// The PostgreSQL server of the operations store gets slow, is stopped and started, and has a full disk. Payments go on each time; health
// and console say what is wrong and what to do; afterwards the lists have every payment.
func TestPaymentsGoOnWithoutTheDatabase(t *testing.T) {
	testkit.Integration(t)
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

// listed waits until the lists have all payments as committed.
func (n *liveNode) listed(t *testing.T, paid []string) {
	t.Helper()
	for _, id := range paid {
		n.becomes(t, id, "COMMITTED")
	}
}

// says waits until health and the console's page of the cluster say why an exporter does not get on, and what to do.
func (n *liveNode) says(t *testing.T, exporter, reason string) {
	t.Helper()
	named := "exporter " + exporter + " is failing"
	testkit.Succeeds(t, "the hub", func() error {
		var cluster struct {
			Findings []struct{ What, Cure string }
		}
		if err := n.ask(t, http.MethodGet, "/api/v1/cluster", "", &cluster); err != nil {
			return err
		}
		health := n.management(t, "/health/ready")
		for _, f := range cluster.Findings {
			if strings.Contains(f.What, named) && strings.Contains(f.What, reason) && f.Cure != "" && strings.Contains(health, named) && strings.Contains(health, reason) {
				return nil
			}
		}
		return fmt.Errorf("%s: health says %s, the console %+v", exporter, health, cluster.Findings)
	})
}
