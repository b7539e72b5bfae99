package install

import (
	"fmt"
	"net"
	"path/filepath"
	"strconv"
)

// ports are those of a node's listeners.
type ports struct{ GRPC, HTTP, Management, Node, Gossip int }

var usualPorts = ports{GRPC: 26500, HTTP: 8080, Management: 9600, Node: 26501, Gossip: 26502}

// node is where one node runs. Its paths are those that its process sees.
type node struct {
	ID int
	// Folder has its files, within Options.Dir.
	Folder string
	// Bind is the address of its listeners, Host its name for other nodes, and Public its name for clients.
	Bind, Host, Public string
	// Ports are bound, and clients connect to Published.
	Ports, Published               ports
	Config, Data, Backups, Streams string
	// Writable are the folders that it writes to, apart from Data.
	Writable []mount
}

// mount is a folder that has the path Source on a node's machine, and Path for its process.
type mount struct{ Source, Path string }

// Address joins a host and a port.
func (node) Address(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// sharedPorts gives nodes on one machine different ports.
func (o Options) sharedPorts(id int) ports {
	if o.FirstPort > 0 {
		first := o.FirstPort + portsPerNode*id
		return ports{GRPC: first, HTTP: first + 1, Management: first + 2, Node: first + 3, Gossip: first + 4}
	}
	p := usualPorts
	return ports{GRPC: p.GRPC + 10*id, HTTP: p.HTTP + id, Management: p.Management + id, Node: p.Node + 10*id, Gossip: p.Gossip + 10*id}
}

// nodes lays the nodes out. All pods of Helm have the same files, so that target has one entry.
func (o Options) nodes() (all []node) {
	if o.Target == Helm {
		return []node{{
			Folder: "secrets", Public: "payhub." + o.Namespace + ".svc", Published: usualPorts,
			Config: "/etc/payhub/keys/payhub", Backups: o.Backups, Streams: o.Streams,
		}}
	}
	for id := range o.Nodes {
		folder := fmt.Sprintf("node-%d", id)
		n := node{
			ID: id, Folder: folder, Bind: "0.0.0.0", Public: "127.0.0.1", Ports: usualPorts, Published: o.sharedPorts(id),
			Config: "/etc/payhub", Data: "/var/lib/payhub", Backups: o.Backups, Streams: filepath.Join(o.Streams, folder),
		}
		switch o.Target {
		case Local:
			n.Bind, n.Host, n.Ports = "127.0.0.1", "127.0.0.1", n.Published
			n.Config, n.Data = filepath.Join(o.Dir, folder), filepath.Join(o.Dir, "data", folder)
		case Systemd:
			n.Host, n.Public, n.Published = o.Hosts[id], o.Hosts[id], usualPorts
		case Compose:
			n.Host, n.Streams = folder, "/mnt/streams/"+folder
			if !o.inS3() {
				n.Backups = "/mnt/backups"
			}
		}
		if !o.inS3() {
			n.Writable = append(n.Writable, mount{o.Backups, n.Backups})
		}
		if len(o.Kafka.Brokers) == 0 {
			streams := mount{n.Streams, n.Streams}
			if o.Target == Compose { // Docker would create a node's missing subfolder for root.
				streams = mount{o.Streams, filepath.Dir(n.Streams)}
			}
			n.Writable = append(n.Writable, streams)
		}
		all = append(all, n)
	}
	return all
}
