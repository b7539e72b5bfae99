package install

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/parser"
)

// FurtherNode returns the folder and the files of the next node of an installation. It has the settings and keys of the last node, so
// that it follows an operator's edits. host is its machine, and empty for the target local.
func FurtherNode(dir, host string, now time.Time) (folder string, files map[string][]byte, err error) {
	ids, err := nodeIDs(dir)
	if err != nil {
		return "", nil, err
	}
	count := slices.Max(append(ids, -1)) + 1 // The folders of removed nodes may be gone.
	o := Options{Dir: dir, Target: Local, Nodes: count + 1}
	switch isSystemd := exists(dir, fmt.Sprintf("node-%d/install.sh", count-1)); {
	case count < 2 || !isSystemd && !exists(dir, "start.sh"):
		return "", nil, fmt.Errorf("%s must have an installation of several nodes for the target %s or %s", dir, Local, Systemd)
	case isSystemd != (host != ""):
		return "", nil, fmt.Errorf("--hosts must name one machine for the target %s, and none for %s", Systemd, Local)
	case isSystemd:
		o.Target, o.Hosts = Systemd, append(make([]string, count), host)
	}
	if files, err = readFolder(filepath.Join(dir, fmt.Sprint("node-", count-1))); err != nil {
		return "", nil, err
	}
	if o.FirstPort, err = firstPort(files["payhub.yaml"], count-1); err != nil {
		return "", nil, err
	}
	all := o.nodes()
	last, next := all[count-1], all[count]
	renamed := strings.NewReplacer("/"+last.Folder, "/"+next.Folder)
	for _, name := range []string{"payhub.yaml", "install.sh", "folders.conf"} {
		if text, found := files[name]; found {
			files[name] = []byte(renamed.Replace(string(text)))
		}
	}
	if script, found := files["install.sh"]; found {
		files["install.sh"] = installedOn.ReplaceAllLiteral(script, fmt.Appendf(nil, "# Installs node %d. Run it as root on %s,", next.ID, host))
	}
	if files["payhub.yaml"], err = readdress(files["payhub.yaml"], next); err != nil {
		return "", nil, fmt.Errorf("%s/payhub.yaml: %w", last.Folder, err)
	}
	return next.Folder, files, issueFor(next, dir, now, files)
}

// nodeIDs lists the nodes that have a folder, in ascending order.
func nodeIDs(dir string) (ids []int, err error) {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if id, err := strconv.Atoi(strings.TrimPrefix(entry.Name(), "node-")); err == nil && nodeFolder.MatchString(entry.Name()) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids, err
}

var installedOn = regexp.MustCompile(`# Installs node \d+\. Run it as root on (\S+),`)

func exists(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return !errors.Is(err, fs.ErrNotExist)
}

func readFolder(dir string) (map[string][]byte, error) {
	entries, err := os.ReadDir(dir)
	files := map[string][]byte{}
	for _, entry := range entries {
		if err == nil {
			files[entry.Name()], err = os.ReadFile(filepath.Join(dir, entry.Name()))
		}
	}
	return files, err
}

// firstPort returns the --first-port that has given a node its ports; 0 if it has the usual ones.
func firstPort(config []byte, id int) (int, error) {
	var listeners struct {
		GRPC struct{ Listen string } `yaml:"grpc"`
		HTTP struct{ Listen string } `yaml:"http"`
	}
	err := yaml.Unmarshal(config, &listeners)
	port := func(address string) int {
		_, text, splitErr := net.SplitHostPort(address)
		number, parseErr := strconv.Atoi(text)
		err = cmp.Or(err, splitErr, parseErr)
		return number
	}
	if grpc := port(listeners.GRPC.Listen); port(listeners.HTTP.Listen) == grpc+1 {
		return grpc - portsPerNode*id, err
	}
	return 0, err
}

// readdress gives a configuration the id and the addresses of a node, and keeps its comments.
func readdress(config []byte, n node) ([]byte, error) {
	file, err := parser.ParseBytes(config, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	var known settings
	if err := yaml.Unmarshal(config, &known); err != nil {
		return nil, err
	}
	for key, value := range map[string]any{
		// The next node inherits the list. A restored cluster has only its contact points, and the first nodes may be gone by then.
		"engine.initialContactPoints": append(known.Engine.ContactPoints, n.Address(n.Host, n.Ports.Gossip)),
		"engine.nodeId":               n.ID, "engine.clusterSize": n.ID + 1,
		"grpc.listen": n.Address(n.Bind, n.Ports.GRPC), "http.listen": n.Address(n.Bind, n.Ports.HTTP),
		"management.listen": n.Address(n.Bind, n.Ports.Management),
		"gossip.listen":     n.Address(n.Bind, n.Ports.Gossip), "gossip.advertise": n.Address(n.Host, n.Ports.Gossip),
		"node.listen": n.Address(n.Bind, n.Ports.Node), "node.advertise": n.Address(n.Host, n.Ports.Node),
	} {
		text, _ := json.Marshal(value) // It has only numbers and strings.
		path, err := yaml.PathString("$." + key)
		if err == nil {
			_, err = path.FilterFile(file)
		}
		if err == nil {
			err = path.ReplaceWithReader(file, strings.NewReader(string(text)))
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", key, err)
		}
	}
	return []byte(file.String()), nil
}

func issueFor(n node, dir string, now time.Time, files map[string][]byte) error {
	for _, c := range []struct {
		authority, file, name string
		hosts                 []string
	}{
		{"nodes-ca", "node", n.Folder + ".payhub", []string{n.Folder + ".payhub"}},
		{"clients-ca", "gateway", gatewayName, slices.Compact([]string{"localhost", "127.0.0.1", n.Public})},
	} {
		ca, err := readAuthority(dir, c.authority)
		if err != nil {
			return err
		}
		issued, err := ca.issue(c.name, now, c.hosts...)
		if err != nil {
			return err
		}
		files[c.file+".crt"], files[c.file+".key"] = issued.cert, issued.key
	}
	return nil
}
