package cli

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/goccy/go-yaml"
)

const (
	initDatabase = "--postgres postgres://payhub:canary@db.invalid/payhub"
	initOneNode  = "--nodes 1 --waive-ledger-backup"
)

func initInto(t *testing.T, flags string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "hub")
	if r := payhub(nil, append([]string{"init", dir, "--tenants", "a,b,c"}, strings.Fields(flags)...)...); r.code != 0 ||
		strings.Contains(r.out, "canary") {
		t.Fatalf("%+v", r)
	}
	return dir
}

// checkInitConfig validates a node's configuration as a start would, with its files where init has put them.
func checkInitConfig(t *testing.T, text string, moves ...string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "payhub.yaml")
	if err := os.WriteFile(file, []byte(strings.NewReplacer(moves...).Replace(text)), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := payhub(nil, "config", "show", "--config", file); r.code != 0 || r.err != "" || strings.Contains(text, "canary") {
		t.Errorf("%s\n%s", r.err, text)
	}
}

func readInitFile(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestInitWritesValidFilesForEachTarget(t *testing.T) {
	for _, flags := range []string{
		initDatabase,
		initDatabase + " --target systemd --hosts a.invalid,192.0.2.2,2001:db8::3 --kafka kafka.invalid:9092",
		"--target compose --image payhub:1 --waive-ledger-backup",
	} {
		dir := initInto(t, flags)
		checkInitConfig(t, readInitFile(t, dir, "node-2/payhub.yaml"), "/etc/payhub", dir+"/node-2")
		scripts, _ := filepath.Glob(dir + "/*/*.sh") // the patterns are valid
		more, _ := filepath.Glob(dir + "/*.sh")
		for _, script := range append(scripts, more...) {
			if out, err := exec.Command("sh", "-n", script).CombinedOutput(); err != nil {
				t.Errorf("%s: %s", script, out)
			}
		}
		if info, err := os.Stat(dir + "/offline/backup-key.txt"); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("the backup key: %v, %v", info, err)
		}
		r := payhub(nil, "init", dir, "--tenants", "a", "--nodes", "1", "--waive-ledger-backup")
		if r.code != 1 || !strings.Contains(r.err, "is not empty") {
			t.Errorf("a second init: %+v", r)
		}
		if !strings.Contains(flags, "compose") {
			continue
		}
		var compose struct{ Services map[string]any }
		if err := yaml.Unmarshal([]byte(readInitFile(t, dir, "compose.yaml")), &compose); err != nil || len(compose.Services) != 4 {
			t.Errorf("the Compose file: %v, %v", compose, err)
		}
	}
}

// The script's id is replaced, and so is install, which ends it before it changes this machine.
func TestInstallRejectsABackupFolderOfAnotherUID(t *testing.T) {
	backups, tools := t.TempDir(), t.TempDir()
	owner := cmp.Or(os.Getuid(), 990)
	if err := os.Chown(backups, owner, -1); err != nil {
		t.Fatal(err)
	}
	dir := initInto(t, initDatabase+" --target systemd --hosts a.invalid,b.invalid --backups "+backups)
	script := strings.ReplaceAll(readInitFile(t, dir, "node-1/install.sh"), "/etc/payhub", tools+"/etc")
	for uid, want := range map[int]string{owner: "installing", owner + 1: fmt.Sprint("usermod --uid ", owner, " payhub")} {
		commands := fmt.Sprintf("id() { echo %d; }\ninstall() { echo installing; exit 1; }\n", uid)
		out, _ := exec.Command("sh", "-c", commands+script).CombinedOutput()
		if !strings.Contains(string(out), want) || uid != owner && strings.Contains(string(out), "installing") {
			t.Errorf("with the uid %d: %s", uid, out)
		}
	}
}

func TestInitAsksForWhatIsMissing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "hub")
	r := payhubTyping("systemd\ngreenbank, bluebank\na.invalid\npostgres://db.invalid/payhub\n\nada\n", "init", dir)
	if r.code != 0 {
		t.Fatalf("%+v", r)
	}
	for _, want := range []string{
		`{role: operator, certificates: ["ada"]}`, `"a.invalid:26501"`,
	} {
		if text := readInitFile(t, dir, "node-0/payhub.yaml"); !strings.Contains(text, want) {
			t.Errorf("no %s in\n%s", want, text)
		}
	}
}

func TestInitWritesFurtherAccountSystems(t *testing.T) {
	dir := initInto(t, initOneNode+" --credit-only a/loans --account-systems a/loans=https://loans.invalid,a/savings=https://savings.invalid")
	text := readInitFile(t, dir, "node-0/payhub.yaml")
	checkInitConfig(t, text)
	for _, want := range []string{`"https://loans.invalid", creditOnly: true}`, `id: "savings", kind: http, url: "https://savings.invalid"}`} {
		if strings.Count(text, want) != 1 {
			t.Errorf("want %s once in\n%s", want, text)
		}
	}
}

func TestInitWritesTheOptionsOfKafka(t *testing.T) {
	t.Setenv("PAYHUB_SECRET_KAFKA_PASSWORD", "canary")
	other := initInto(t, initOneNode)
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("canary\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	dir := initInto(t, initOneNode+" --kafka a.invalid:1,b.invalid:1,c.invalid:1 --kafka-retention forever --kafka-ca "+other+"/ca.crt "+
		"--kafka-sasl SCRAM-SHA-512 --kafka-user payhub --kafka-password-file "+password)
	text := readInitFile(t, dir, "node-0/payhub.yaml")
	checkInitConfig(t, text)
	for _, want := range []string{
		"forever: true", "replication: 3", "minInSyncReplicas: 2", dir + "/node-0/kafka-ca.crt", `password: "{{secrets.KAFKA_PASSWORD}}"`,
	} {
		if strings.Count(text, want) != 2 {
			t.Errorf("want %s for both exporters in\n%s", want, text)
		}
	}
	if !strings.Contains(readInitFile(t, dir, "node-0/secrets.env"), "PAYHUB_SECRET_KAFKA_PASSWORD='canary'\n") ||
		readInitFile(t, dir, "node-0/kafka-ca.crt") != readInitFile(t, other, "ca.crt") {
		t.Error("the node lacks the password or the CA")
	}
}

func TestInitGivesEachNodeTheCredentialsOfS3(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("canary\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	dir := initInto(t, initDatabase+" --backups s3://backups?region=eu-west-1 --s3-key-id id --s3-secret-file "+secret)
	got := readInitFile(t, dir, "node-2/secrets.env")
	if !strings.Contains(got, "\nAWS_ACCESS_KEY_ID='id'\nAWS_SECRET_ACCESS_KEY='canary'\n") {
		t.Error(got)
	}
}

func TestAUserIsWarnedBeforeTheCertificateExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := initInto(t, initOneNode)
		warning := func() string {
			return payhub(nil, "version", "--cert", dir+"/users/admin.crt", "--key", dir+"/users/admin.key").err
		}
		time.Sleep(340 * 24 * time.Hour)
		if got := warning(); !strings.Contains(got, "expires on 2000-12-31") {
			t.Errorf("25 days before the end: %q", got)
		}
		if r := payhub(nil, "rotate", "certificates", dir); r.code != 0 || warning() != "" {
			t.Errorf("after %+v: %q", r, warning())
		}
	})
}

func TestAnEmptyKeyFileIsRejected(t *testing.T) {
	for file, setting := range map[string]string{"gossip.key": "gossip.keyFile", "mask.key": "mask.key"} {
		node := initInto(t, initOneNode) + "/node-0/"
		if err := os.Truncate(node+file, 0); err != nil {
			t.Fatal(err)
		}
		if r := payhub(nil, "config", "show", "--config", node+"payhub.yaml"); r.code == 0 || !strings.Contains(r.err, setting+": ") {
			t.Errorf("%s: %s", file, r.err)
		}
	}
}

func TestInitNamesWhatIsWrongAndWritesNothing(t *testing.T) {
	for flags, want := range map[string]string{
		"--tenants a":                                                   "--postgres is missing",
		"--tenants a --waive-ledger-backup":                             "share a database",
		"--tenants a --nodes 1":                                         "no backup would hold",
		"--tenants a --target compose --image payhub:1":                 "no backup would hold",
		"--tenants a --target docker":                                   "must be local, systemd, compose, helm",
		"--tenants a --target systemd":                                  "--hosts",
		"--tenants a --target compose":                                  "--image",
		"--tenants a --target helm " + initDatabase:                     "s3://",
		"--tenants a --postgres mysql://a:canary@db":                    "must be a URL",
		"--tenants a-b,a.b " + initDatabase:                             "would share the schema",
		"--tenants a --nodes 1 --credit-only a/x":                       "which --account-systems lacks",
		"--tenants a --nodes 1 --account-systems b/x=http://x":          "write one of --tenants",
		"--tenants a --nodes 1 --account-systems a/x=http://u:canary@x": "without a password",
		"--tenants ../a --nodes 1":                                      `the tenant "../a"`,
		"--tenants a --nodes 1 --approvers operator":                    `the user "operator" occurs twice`,
		"--tenants a --nodes 1 --s3-key-id x":                           "need an s3:// address",
		"--tenants a --nodes 1 --backups s3://b --s3-key-id x":          "needed together",
		"--tenants a --nodes 1 --kafka-tls":                             "--kafka is missing",
		"--tenants a --nodes 1 --kafka k:1 --kafka-retention 7d":        "or forever",
		"--tenants a --nodes 1 --kafka k:1 --kafka-sasl PLAIN":          "needs --kafka-user",
		"--tenants a --nodes 1 --kafka k:1 --kafka-ca init_test.go":     "has no certificate",
		"--tenants a --nodes 1 --backups relative/folder":               "an absolute path",
	} {
		dir := filepath.Join(t.TempDir(), "hub")
		r := payhub(nil, append([]string{"init", dir}, strings.Fields(flags)...)...)
		if _, err := os.Stat(dir); err == nil || r.code != 2 || !strings.Contains(r.err, want) || strings.Contains(r.err, "canary") {
			t.Errorf("%s: %+v", flags, r)
		}
	}
}
