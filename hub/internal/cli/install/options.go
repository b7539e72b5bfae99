// Package install writes the files of a production installation: configuration, certificates, keys and what starts the nodes.
// [Plan] only computes them, and [Write] puts them into a new folder. [Open] reads that folder again to rotate its keys,
// or to update it. None of them connects to anything.
package install

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
)

// The targets.
const (
	Local   = "local"   // processes on this machine
	Systemd = "systemd" // one machine for each node
	Compose = "compose" // containers on this machine
	Helm    = "helm"    // Kubernetes
)

// Targets lists the targets.
func Targets() []string { return []string{Local, Systemd, Compose, Helm} }

// Options describe an installation. Plan gives empty folders their target's default.
type Options struct {
	Target string
	// Dir is the absolute path of the folder that gets the files.
	Dir   string
	Nodes int
	// Hosts are the machines of the nodes, for Systemd.
	Hosts          []string
	Tenants        []string
	AccountSystems AccountSystems
	// Postgres is the URL of a database, in which the operations store and each ledger get a schema.
	Postgres string
	// WaiveLedgerBackup is the site's statement that it copies the ledgers itself. Without Postgres, nothing else does.
	WaiveLedgerBackup bool
	// Backups is a folder or an s3:// address. The audit streams go to the brokers of Kafka, or else to the folder Streams.
	Backups, Streams string
	Kafka            Kafka
	S3               S3
	// FirstPort begins five consecutive ports for each node of Local and Compose; 0 takes the usual ones.
	FirstPort        int
	Image, Namespace string
	Users            Users
	// Owner is the uid:gid that owns Dir, as which the containers of Compose run.
	Owner string
	Now   time.Time
}

// S3 has static credentials for the backups' bucket, or is empty.
type S3 struct{ KeyID, Secret string }

func (s S3) validate(isUsed bool) error {
	switch {
	case s == S3{}:
		return nil
	case !isUsed:
		return errors.New("--s3-key-id and --s3-secret-file need an s3:// address as --backups")
	case s.KeyID == "" || s.Secret == "":
		return errors.New("--s3-key-id and a secret in --s3-secret-file are needed together")
	case strings.ContainsAny(s.KeyID+s.Secret, "'\r\n"):
		return errors.New("the credentials of S3 must have no single quote or line break")
	}
	return nil
}

// Users are the names of those who get a certificate.
type Users struct{ Operators, Approvers, Administrators []string }

// monitor is the name of the certificate that reads metrics, and gatewayName that of the nodes' own.
const monitor, gatewayName = "prometheus", "payhub-gateway"

func (u Users) all() []string {
	return slices.Concat(u.Operators, u.Approvers, u.Administrators, []string{monitor})
}

const (
	maxNodes     = 9
	portsPerNode = 5
)

var (
	tenantForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_.-]{0,30}$`)
	userForm   = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_.@-]{0,63}$`)
	hostForm   = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$`)
	// pathForm needs no quoting in a shell script, a unit file or a volume's definition.
	pathForm = regexp.MustCompile(`^/[\pL\pN_./+@=,-]*$`)
	// imageForm has the repository, the tag and the digest.
	imageForm = regexp.MustCompile(`^([\w./:-]+?)(?::([\w.-]+))?(?:@(sha256:[0-9a-f]{64}))?$`)
)

// withDefaults fills in what the target implies.
func (o Options) withDefaults() Options {
	o.Kafka.Retention = cmp.Or(o.Kafka.Retention, archiveRetention)
	switch o.Target {
	case Local, Compose:
		o.Backups, o.Streams = cmp.Or(o.Backups, filepath.Join(o.Dir, "backups")), cmp.Or(o.Streams, filepath.Join(o.Dir, "streams"))
	case Systemd:
		o.Backups, o.Streams = cmp.Or(o.Backups, "/mnt/backups"), cmp.Or(o.Streams, "/mnt/streams")
		o.Nodes = len(o.Hosts)
	case Helm:
		o.Streams = cmp.Or(o.Streams, "/var/lib/payhub/streams")
	}
	return o
}

func (o Options) inS3() bool { return strings.HasPrefix(o.Backups, "s3://") }

func (o Options) validate() error {
	switch {
	case !slices.Contains(Targets(), o.Target):
		return fmt.Errorf("--target is %q: must be %s", o.Target, strings.Join(Targets(), ", "))
	case (o.Target == Systemd) != (len(o.Hosts) > 0):
		return errors.New("--hosts names the machine of each node; the target systemd needs it, and no other takes it")
	case o.Nodes < 1 || o.Nodes > maxNodes:
		return fmt.Errorf("there are %d nodes: must be 1 to %d", o.Nodes, maxNodes)
	case len(o.Tenants) == 0:
		return errors.New("--tenants is missing: name the institutions that this hub serves")
	case o.Postgres == "" && o.Target != Compose && o.Nodes > 1:
		return errors.New("--postgres is missing: the nodes of a cluster share a database")
	case o.Target == Helm && !o.inS3():
		return errors.New("--backups must be an s3:// address, because pods share no folder")
	case o.FirstPort != 0 && (o.FirstPort < 1024 || o.FirstPort+portsPerNode*o.Nodes > 1<<16):
		return fmt.Errorf("--first-port is %d: %d ports from there must lie between 1024 and 65535", o.FirstPort, portsPerNode*o.Nodes)
	case (o.Target == Compose || o.Target == Helm) && !isPinned(o.Image):
		return errors.New("--image must name payhub's image with a tag or a digest, such as registry.example/payhub:1.2.3")
	case o.Target == Helm && !hostForm.MatchString(o.Namespace):
		return fmt.Errorf("--namespace is %q, which is not a name", o.Namespace)
	case len(o.Users.Operators) == 0 || len(o.Users.Approvers) == 0 || len(o.Users.Administrators) == 0:
		return errors.New("--operators, --approvers and --administrators each need a name")
	}
	folders := []string{o.Dir, o.Streams}
	if !o.inS3() {
		folders = append(folders, o.Backups)
	}
	isHost := func(host string) bool { return hostForm.MatchString(host) || net.ParseIP(host) != nil }
	var unwaived error
	if o.Postgres == "" && !o.WaiveLedgerBackup {
		unwaived = errors.New("--postgres is missing: the ledgers would be on this machine's disk, and no backup would hold the balances. " +
			"If you keep your own copies of the ledgers, add --waive-ledger-backup")
	}
	return errors.Join(
		unwaived,
		checkNames("folder", folders, pathForm.MatchString, "an absolute path without spaces, quotes or other special characters"),
		checkNames("tenant", o.Tenants, tenantForm.MatchString, "1 to 31 letters, digits, '_', '.' or '-'"),
		o.AccountSystems.validate(o.Tenants),
		o.Kafka.validate(),
		o.S3.validate(o.inS3()),
		checkNames("user", append(o.Users.all(), gatewayName), userForm.MatchString, "1 to 64 letters, digits, '_', '.', '@' or '-'"),
		checkNames("host", o.Hosts, isHost, "a host name or an IP address, without a port"),
	)
}

func isPinned(image string) bool {
	parts := imageForm.FindStringSubmatch(image)
	return parts != nil && parts[2]+parts[3] != ""
}

func checkNames(kind string, names []string, valid func(string) bool, form string) error {
	for i, name := range names {
		if !valid(name) {
			return fmt.Errorf("the %s %q must be %s", kind, name, form)
		}
		if slices.Contains(names[:i], name) {
			return fmt.Errorf("the %s %q occurs twice", kind, name)
		}
	}
	return nil
}

// database is a PostgreSQL database. Its password is kept out of the configuration.
type database struct {
	address  url.URL
	password string
}

func parseDatabase(address string) (*database, error) {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "postgres" && u.Scheme != "postgresql" {
		return nil, errors.New("--postgres must be a URL such as postgres://user:password@host:5432/database") // not quoted: it has a password
	}
	query := u.Query()
	if query.Has("search_path") {
		return nil, errors.New("--postgres must have no search_path: each part gets a schema of its own")
	}
	password, _ := u.User.Password()
	d := &database{address: *u, password: cmp.Or(password, query.Get("password"))}
	if strings.ContainsAny(d.password, "'\r\n") {
		return nil, errors.New("the password in --postgres must have no single quote or line break")
	}
	query.Del("password")
	if len(config.PlaintextHosts(address)) > 0 {
		query.Set("sslmode", "verify-full")
	}
	d.address.Scheme, d.address.RawQuery = "postgres", query.Encode()
	if u.User != nil {
		d.address.User = url.User(u.User.Username())
	}
	return d, nil
}

// in returns the URL of a schema.
func (d *database) in(schema string) string {
	u := d.address
	query := u.Query()
	query.Set("search_path", schema)
	u.RawQuery = query.Encode()
	return u.String()
}
