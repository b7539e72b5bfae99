package install

import (
	"fmt"
	"net"
	"strings"
)

// Site describes where the nodes of an installation run.
type Site struct {
	Dir, Target string
	// Namespace is set for the target Helm, whose values decide which nodes there are. Any other target has Nodes.
	Namespace string
	Nodes     map[int32]Machine
	// OwnDatabase is true if the Compose file runs PostgreSQL.
	OwnDatabase bool
}

// Machine is where one node runs.
type Machine struct {
	// Host is the name by which ssh reaches it, for the target Systemd.
	Host string
	// Management and HTTP are the addresses of its listeners, as this machine reaches them.
	Management, HTTP string
	// Data is its data folder, as its process sees it.
	Data string
}

// Site reads the installation's target and machines.
func (f *Folder) Site() (Site, error) {
	s := Site{Dir: f.dir, Target: Local, Namespace: f.namespace, Nodes: map[int32]Machine{}, OwnDatabase: exists(f.dir, "postgres.env")}
	switch {
	case f.namespace != "":
		s.Target = Helm
		return s, nil
	case f.isSystemd:
		s.Target = Systemd
	case exists(f.dir, "compose.yaml"):
		s.Target = Compose
	}
	for folder, own := range f.nodes {
		m := Machine{Management: own.Management.Listen, HTTP: own.HTTP.Listen, Data: own.Engine.Data}
		var err error
		switch s.Target {
		case Systemd:
			err = f.addHost(folder, &m)
		case Compose:
			err = f.addPublishedPorts(folder, &m)
		}
		if err != nil {
			return s, err
		}
		if m.Management == "" || m.HTTP == "" || m.Data == "" || folder != fmt.Sprint("node-", own.Engine.NodeID) {
			return s, fmt.Errorf("%s/payhub.yaml must have its engine.nodeId, engine.data, http.listen and management.listen", folder)
		}
		s.Nodes[int32(own.Engine.NodeID)] = m
	}
	return s, nil
}

func (f *Folder) addHost(folder string, m *Machine) error {
	script, err := f.read(folder + "/install.sh")
	if err != nil {
		return err
	}
	match := installedOn.FindSubmatch(script)
	if match == nil {
		return fmt.Errorf("the first comment of %s/install.sh no longer names the node's machine", folder)
	}
	m.Host = string(match[1])
	for _, address := range []*string{&m.Management, &m.HTTP} {
		if _, port, err := net.SplitHostPort(*address); err == nil {
			*address = net.JoinHostPort(m.Host, port)
		}
	}
	return nil
}

func (f *Folder) addPublishedPorts(folder string, m *Machine) error {
	var compose struct {
		Services map[string]struct{ Ports []any }
	}
	if err := f.readYAML("compose.yaml", &compose); err != nil {
		return err
	}
	for _, address := range []*string{&m.Management, &m.HTTP} {
		_, port, _ := net.SplitHostPort(*address)
		*address = ""
		for _, mapping := range compose.Services[folder].Ports {
			if published, found := strings.CutSuffix(fmt.Sprint(mapping), ":"+port); found {
				*address = "127.0.0.1:" + published[strings.LastIndex(published, ":")+1:] // The nodes' certificates have this address.
			}
		}
		if *address == "" {
			return fmt.Errorf("compose.yaml does not publish the port %s of %s: add it, or move the folder of a removed node away", port, folder)
		}
	}
	return nil
}
