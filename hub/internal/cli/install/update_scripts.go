package install

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
)

// updatedScripts are those that have changed since the last release. Each has that release's template as released-NAME.tmpl, which shows
// whether the user has edited it.
var updatedScripts = []string{"restore.sh", "verify-audit.sh"}

func (u *Update) planScripts() error {
	p, err := u.folder.scriptPlan()
	if err != nil {
		return err
	}
	for _, name := range updatedScripts {
		p.render("current", name, p)
		p.render("released", "released-"+name, p)
		current, change := p.made.Files["current"], Change{State: Applied, File: name}
		switch own, err := u.folder.read(name); {
		case errors.Is(err, fs.ErrNotExist):
			u.otherFiles[name], change.Detail = current, "is new"
		case err != nil:
			return err
		case bytes.Equal(own, current):
			continue
		case bytes.Equal(own, p.made.Files["released"]):
			u.otherFiles[name], change.Detail = current, "is replaced"
		default:
			u.otherFiles["new-"+name] = current
			change.State, change.Detail = Manual, "is edited or older: merge it with new-"+name
		}
		u.Changes = append(u.Changes, change)
	}
	return p.err
}

var (
	composeOwner   = regexp.MustCompile(`user: "(\d+:\d+)"`)
	composePort    = regexp.MustCompile(`:(\d+):26500"`)
	composeStreams = regexp.MustCompile(`- (\S+):/mnt/streams\n`)
)

// scriptPlan recovers those options of payhub init that its scripts depend on.
func (f *Folder) scriptPlan() (*plan, error) {
	first := f.nodeFolders()[0]
	o := Options{Target: Local, Dir: f.dir, Namespace: f.namespace, Nodes: max(1, len(f.nodes[first].Engine.ContactPoints))}
	secrets, err := f.read(first + "/secrets.env")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if bytes.Contains(secrets, []byte("PAYHUB_SECRET_KAFKA_PASSWORD=")) {
		o.Kafka.Password = "set"
	}
	if exists(f.dir, "audit.yaml") {
		o.Kafka.Brokers = []string{"set"}
	}
	switch {
	case f.namespace != "":
		o.Target = Helm
	case f.isSystemd:
		o.Target, o.Hosts = Systemd, make([]string, o.Nodes)
	case exists(f.dir, "compose.yaml"):
		err = f.readComposeOptions(&o)
	default:
		err = f.readLocalOptions(&o, first)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // The user may have put the Secrets' files away.
		return nil, err
	}
	o = o.withDefaults()
	return &plan{Options: o, All: o.nodes(), OwnDatabase: exists(f.dir, "postgres.env"), made: Installation{Files: map[string][]byte{}}}, nil
}

func (f *Folder) readComposeOptions(o *Options) error {
	text, err := f.read("compose.yaml")
	find := func(pattern *regexp.Regexp) string {
		if match := pattern.FindSubmatch(text); match != nil {
			return string(match[1])
		}
		return ""
	}
	o.Target, o.Owner, o.Streams = Compose, find(composeOwner), find(composeStreams)
	if port, _ := strconv.Atoi(find(composePort)); port != usualPorts.GRPC { // Without a match, it is 0, which also means the usual ones.
		o.FirstPort = port
	}
	if o.Owner == "" {
		return cmp.Or(err, errors.New(`compose.yaml has no user: "UID:GID"`))
	}
	return err
}

func (f *Folder) readLocalOptions(o *Options, node string) error {
	for _, exporter := range f.nodes[node].Exporters {
		if exporter.ID == "audit" && exporter.Dir != "" {
			o.Streams = filepath.Dir(exporter.Dir)
		}
	}
	text, err := f.read(node + "/payhub.yaml")
	if err == nil {
		o.FirstPort, err = firstPort(text, f.nodes[node].Engine.NodeID)
	}
	return err
}
