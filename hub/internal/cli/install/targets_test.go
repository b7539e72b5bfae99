package install

import (
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
)

var today = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

const bucket = "s3://backups?region=eu-west-1"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func optionsFor(t *testing.T, target string) Options {
	o := Options{
		Target: target, Dir: t.TempDir(), Nodes: 3, Tenants: []string{"a"}, Postgres: "postgres://payhub:canary@db.invalid/payhub",
		Image: "payhub:1", Namespace: "payments", Users: Users{[]string{"operator"}, []string{"approver"}, []string{"admin"}}, Now: today,
	}
	switch target {
	case Systemd:
		o.Hosts = []string{"a.invalid", "b.invalid", "c.invalid"}
	case Helm:
		o.Backups = bucket
	}
	return o
}

func planned(t *testing.T, o Options) map[string][]byte {
	made, err := Plan(o)
	must(t, err)
	return made.Files
}

// nodeSettings are the folders and addresses in a payhub.yaml.
type nodeSettings struct {
	Engine                               struct{ Data string }
	Backup                               struct{ Store string }
	Exporters                            []struct{ Dir string }
	GRPC, HTTP, Management, Node, Gossip struct{ Listen, Advertise string }
}

// folders lists where the node writes, apart from its data folder.
func (s nodeSettings) folders() []string {
	all := []string{s.Backup.Store}
	for _, e := range s.Exporters {
		all = append(all, e.Dir)
	}
	return slices.DeleteFunc(all, func(folder string) bool { return !filepath.IsAbs(folder) })
}

// eachNode visits the nodes of a target, with and without S3 and Kafka.
func eachNode(t *testing.T, target string, visit func(files map[string][]byte, folder string, s nodeSettings)) {
	for _, backups := range []string{"", "/srv/backups", bucket} {
		for _, brokers := range [][]string{nil, {"kafka.invalid:9092"}} {
			o := optionsFor(t, target)
			o.Backups, o.Kafka.Brokers = backups, brokers
			files := planned(t, o)
			for id := range o.Nodes {
				var s nodeSettings
				folder := fmt.Sprint("node-", id)
				must(t, yaml.Unmarshal(files[folder+"/payhub.yaml"], &s))
				visit(files, folder, s)
			}
		}
	}
}

func TestSystemdOpensExactlyTheFoldersThatANodeWrites(t *testing.T) {
	eachNode(t, Systemd, func(files map[string][]byte, folder string, s nodeSettings) {
		text := string(files[folder+"/folders.conf"]) + string(files[folder+"/install.sh"])
		for _, prefix := range []string{"ReadWritePaths=", "RequiresMountsFor=", "install -d -m 0700 -o payhub -g payhub "} {
			var got []string
			for line := range strings.SplitSeq(text, "\n") {
				if path, found := strings.CutPrefix(line, prefix); found {
					got = append(got, path)
				}
			}
			if !slices.Equal(got, s.folders()) {
				t.Errorf("%s has %s%q, and writes to %q", folder, prefix, got, s.folders())
			}
		}
	})
}

type composeFile struct {
	Name     string
	Services map[string]struct{ Volumes, Ports []string }
}

func TestComposeMountsAndPublishesWhatANodeUses(t *testing.T) {
	eachNode(t, Compose, func(files map[string][]byte, folder string, s nodeSettings) {
		var compose composeFile
		must(t, yaml.Unmarshal(files["compose.yaml"], &compose))
		service := compose.Services[folder]
		for _, path := range append(s.folders(), s.Engine.Data) {
			opens := func(volume string) bool {
				_, inside, _ := strings.Cut(volume, ":") // One that ends with :ro matches no path.
				return strings.HasPrefix(path+"/", inside+"/")
			}
			if !slices.ContainsFunc(service.Volumes, opens) {
				t.Errorf("%s cannot write to %s with %q", folder, path, service.Volumes)
			}
		}
		for i, listen := range []string{s.GRPC.Listen, s.HTTP.Listen, s.Management.Listen} {
			host, port, _ := net.SplitHostPort(listen)
			published, found := strings.CutSuffix(service.Ports[i], ":"+port)
			if !found || host != "0.0.0.0" {
				t.Errorf("%s does not reach %s", service.Ports[i], listen)
			}
			if folder == "node-0" && !strings.Contains(string(files["users/admin.env"]), published) {
				t.Errorf("the users do not call %s", published)
			}
		}
		if !strings.HasPrefix(s.Node.Advertise, folder+":") || !strings.HasPrefix(s.Gossip.Advertise, folder+":") {
			t.Errorf("the service %s advertises %v and %v", folder, s.Node, s.Gossip)
		}
	})
}

func TestEachComposeInstallationIsAProjectOfItsOwn(t *testing.T) {
	o := optionsFor(t, Compose)
	var first, second composeFile
	must(t, yaml.Unmarshal(planned(t, o)["compose.yaml"], &first))
	must(t, yaml.Unmarshal(planned(t, o)["compose.yaml"], &second))
	if first.Name == second.Name || first.Name != strings.ToLower(first.Name) {
		t.Errorf("the projects are %q and %q", first.Name, second.Name)
	}
}
