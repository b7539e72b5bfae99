package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

const (
	installedNodes = 3 // unless the setup names another number
	portsPerNode   = 5
)

// installation is a running cluster that `payhub init` has written, with its PostgreSQL server.
type installation struct {
	nodes
	bench    *bench
	dir      string
	database *ledgertest.Postgres
	link     *slowLink // nil if the nodes connect to the database directly
	made     float64   // payments of all rounds
	setup    setup
}

// setup is how an installation differs from what `payhub init` writes.
type setup struct {
	// flags are further flags of init, and edit is a sed script for each node's configuration.
	flags, edit string
	// serverSettings are SQL statements that take effect with a restart of PostgreSQL.
	serverSettings []string
	// size is the number of nodes, and of partitions.
	size int
	// databaseDelay is added to each round trip between a node and PostgreSQL.
	databaseDelay time.Duration
}

// install starts and warms up a new installation in which each caller has an account at both banks. The caller ends it.
func install(ctx context.Context, b *bench, with setup) (_ *installation, err error) {
	with.size = cmp.Or(with.size, installedNodes)
	s := &installation{bench: b, setup: with}
	if s.dir, err = os.MkdirTemp(b.folder, "init-"); err != nil {
		return nil, err
	}
	if s.database, err = ledgertest.StartDurablePostgres(ctx, b.data); err != nil {
		return nil, err
	}
	for _, step := range []func(context.Context) error{s.prepareDatabase, s.writeFiles, s.startNodes, s.openAccounts, s.warmUp} {
		if err := step(ctx); err != nil {
			s.end()
			return nil, err
		}
	}
	return s, nil
}

func (s *installation) end() {
	for _, node := range s.nodes {
		node.stop(syscall.SIGKILL)
	}
	if s.link != nil {
		s.link.close()
	}
	_ = s.database.Stop() // At worst, a temporary folder stays.
	os.RemoveAll(s.dir)
}

// shell runs a script in the installation's folder, with the measured binary in $HUB.
func (s *installation) shell(ctx context.Context, script string) (string, error) {
	c := exec.CommandContext(ctx, "sh", "-ec", script)
	c.Dir, c.Env = s.dir, append(os.Environ(), "HUB="+s.bench.binary)
	out, err := c.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", script, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (s *installation) prepareDatabase(ctx context.Context) error {
	if len(s.setup.serverSettings) == 0 {
		return nil
	}
	for _, statement := range s.setup.serverSettings {
		if err := s.database.Exec(ctx, statement); err != nil {
			return err
		}
	}
	if err := s.database.Kill(); err != nil {
		return err
	}
	return s.database.Start(ctx)
}

func (s *installation) warmUp(ctx context.Context) error {
	_, err := s.round(ctx, throughV1, payers, 4*time.Second)
	return err
}

func (s *installation) writeFiles(ctx context.Context) error {
	port, err := freePorts(s.setup.size * portsPerNode)
	if err != nil {
		return err
	}
	database := s.database.URL("")
	if s.setup.databaseDelay > 0 {
		if s.link, err = startSlowLink(database, s.setup.databaseDelay); err != nil {
			return err
		}
		database = s.link.url
	}
	const script = `"$HUB" init . --nodes %d --first-port %d --tenants %s --postgres '%s' %s >/dev/null
		grep -q defaultPayee node-0/payhub.yaml || sed -i '0,/accountSystem:/s//defaultPayee: %s\n      &/' node-*/payhub.yaml
		sed -i -e '%s' node-*/payhub.yaml
		ln -s "$HUB" payhub
		cat schemas.sql`
	tenants := strings.Join(banks[:], ",")
	schemas, err := s.shell(ctx, fmt.Sprintf(script, s.setup.size, port, tenants, database, s.setup.flags, banks[1], s.setup.edit))
	if err != nil {
		return err
	}
	return s.database.Exec(ctx, schemas)
}

func (s *installation) startNodes(ctx context.Context) error {
	access, err := s.credentials(ctx)
	if err != nil {
		return err
	}
	env := []string{"PATH=" + s.dir + ":" + os.Getenv("PATH")}
	for id := range s.setup.size {
		node := &payhub{bench: s.bench, access: access, data: filepath.Join(s.dir, fmt.Sprint("node-", id))}
		node.process, err = s.bench.start(filepath.Join(s.dir, "start.sh"), filepath.Join(node.data, "log"), env,
			strconv.Itoa(id), "--addresses-file", node.addressesFile())
		if err != nil {
			return err
		}
		s.nodes = append(s.nodes, node)
	}
	return s.settle(ctx, s.setup.size)
}

// credentials returns the administrator's certificate and the API key of the paying tenant.
func (s *installation) credentials(ctx context.Context) (access, error) {
	ca, err := os.ReadFile(filepath.Join(s.dir, "ca.crt"))
	if err != nil {
		return access{}, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	admin, err := s.clientOf("admin", roots)
	if err != nil {
		return access{}, err
	}
	key, err := s.shell(ctx, ". tenants/"+bank.PayerTenant+`.env; echo "$PAYHUB_TOKEN"`)
	return access{scheme: "https://", management: admin, roots: roots, apiKey: key}, err
}

// clientOf logs in with the certificate of one of init's users.
func (s *installation) clientOf(user string, roots *x509.CertPool) (*http.Client, error) {
	files := filepath.Join(s.dir, "users", user)
	certificate, err := tls.LoadX509KeyPair(files+".crt", files+".key")
	config := &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}}
	return &http.Client{Transport: &http.Transport{TLSClientConfig: config}}, err
}

// openAccounts writes to the ledgers' tables, because the API needs two approvals for each account.
func (s *installation) openAccounts(ctx context.Context) error {
	const open = `INSERT INTO %[1]s.accounts VALUES ('account-%[2]d', 'CUSTOMER', 'Ada Obi', 'USD', 'OPEN', 100000000, 0);
		INSERT INTO %[1]s.aliases VALUES ('MSISDN', '%[3]s', '', 'account-%[2]d');`
	var statements strings.Builder
	for side, tenant := range banks {
		for caller := range payers {
			fmt.Fprintf(&statements, open, ledgerSchemas+tenant, caller, phone(side, caller))
		}
	}
	return s.database.Exec(ctx, statements.String())
}
