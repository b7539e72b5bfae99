package operations

import (
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// Cluster is the engine as it is now: its nodes, who leads which partition, how far exporters are, and what that means.
type Cluster struct {
	ClusterSize       int32  `json:"clusterSize"`
	PartitionsCount   int32  `json:"partitionsCount"`
	ReplicationFactor int32  `json:"replicationFactor"`
	Version           string `json:"version"`
	// Findings say in words how it stands, the worst first. Those that Engines reports come last.
	Findings []Finding `json:"findings"`
	// Nodes are those that are here, by number.
	Nodes []ClusterNode `json:"nodes"`
	// Exporters are those of all partitions.
	Exporters []ClusterExporter `json:"exporters"`
	// Silent says of partitions why nothing is known of their exporters: their leader did not answer.
	Silent map[int32]string `json:"-"`
	// Missing counts records of partitions that the operations store went on without, because Kafka or the log no longer had them.
	Missing map[int32]int64 `json:"-"`
	// NotReady says why the node which answers is not ready; nothing when it is.
	NotReady []string `json:"-"`
	// OwnStore says that the lists of the node which answers are in a file of its own: it holds what this node leads.
	OwnStore bool `json:"-"`
}

// Level says how bad a finding is.
type Level string

// The levels of a finding.
const (
	Good = Level(backoffice.Good)
	Wait = Level(backoffice.Wait)
	Bad  = Level(backoffice.Bad)
)

// Finding is one thing about the cluster, in words for a person.
type Finding struct {
	Level Level  `json:"level"`
	What  string `json:"what"`
	Cure  string `json:"cure,omitempty"`
}

// ClusterNode is a node with its copies of partitions.
type ClusterNode struct {
	NodeID     int32         `json:"nodeId"`
	Address    string        `json:"address"`
	Version    string        `json:"version"`
	Partitions []ClusterCopy `json:"partitions"`
}

// ClusterCopy is a partition at a node.
type ClusterCopy struct {
	PartitionID int32  `json:"partitionId"`
	Role        string `json:"role"` // leader, follower or inactive
	Healthy     bool   `json:"healthy"`
}

// ClusterExporter is an exporter at some partitions.
type ClusterExporter struct {
	ExporterID string             `json:"exporterId"`
	Partitions []ExporterProgress `json:"partitions"`
	// GivenUp says that it gets nothing any more, because the log kept for it had nearly filled a disk.
	GivenUp bool `json:"-"`
}

// ExporterProgress tells how far an exporter is in a partition.
type ExporterProgress struct {
	PartitionID int32  `json:"partitionId"`
	Position    int64  `json:"position"`          // of the last record that is surely delivered
	Lag         int64  `json:"lag"`               // age of the oldest one that is not, in ms
	Failure     string `json:"failure,omitempty"` // why it does not get on
}

// Diagnosis lists what is unsafe or missing in an installation, as the node that responds sees it.
type Diagnosis struct {
	NodeID int `json:"nodeId"`
	// Findings has the errors first. It is empty if the installation is fit for production.
	Findings []DoctorFinding `json:"findings"`
	// Expiries are the certificates and keys that the node knows, the first to expire first.
	Expiries []Expiry `json:"expiries,omitempty"`
}

// Expiry is the lifetime of a certificate or a key. Times are in ms since the epoch, and 0 if there is none.
type Expiry struct {
	// Kind is certificate, peerCertificate, apiKey, signingKey or peerKey.
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	CreatedAt int64  `json:"createdAt,omitempty"`
	// ExpiresAt is the next rotation for a signingKey.
	ExpiresAt int64 `json:"expiresAt,omitempty"`
	// Failing is true if the key cannot be checked or rotated. A finding has the cause.
	Failing bool `json:"failing,omitempty"`
}

// DoctorFinding is one problem with its fix.
type DoctorFinding struct {
	// Check names the subject, such as backup.
	Check string `json:"check"`
	// Level is error or warning.
	Level   string `json:"level"`
	Problem string `json:"problem"`
	Fix     string `json:"fix"`
}

// convert keeps a nil slice nil.
func convert[From, To any](all []From, one func(From) To) (converted []To) {
	if all != nil {
		converted = make([]To, 0, len(all))
	}
	for _, from := range all {
		converted = append(converted, one(from))
	}
	return converted
}

func (c Cluster) served() backoffice.Cluster {
	return backoffice.Cluster{
		ClusterSize: c.ClusterSize, PartitionsCount: c.PartitionsCount, ReplicationFactor: c.ReplicationFactor, Version: c.Version,
		Silent: c.Silent, Missing: c.Missing, NotReady: c.NotReady, OwnStore: c.OwnStore,
		Findings: convert(c.Findings, func(f Finding) backoffice.Finding {
			return backoffice.Finding{Level: backoffice.Level(f.Level), What: f.What, Cure: f.Cure}
		}),
		Nodes: convert(c.Nodes, func(n ClusterNode) backoffice.ClusterNode {
			copies := convert(n.Partitions, func(p ClusterCopy) backoffice.ClusterCopy { return backoffice.ClusterCopy(p) })
			return backoffice.ClusterNode{NodeID: n.NodeID, Address: n.Address, Version: n.Version, Partitions: copies}
		}),
		Exporters: convert(c.Exporters, func(e ClusterExporter) backoffice.ClusterExporter {
			progress := convert(e.Partitions, func(p ExporterProgress) backoffice.ExporterProgress { return backoffice.ExporterProgress(p) })
			return backoffice.ClusterExporter{ExporterID: e.ExporterID, Partitions: progress, GivenUp: e.GivenUp}
		}),
	}
}

func releasedCluster(c *backoffice.Cluster) *Cluster {
	if c == nil {
		return nil
	}
	return &Cluster{
		ClusterSize: c.ClusterSize, PartitionsCount: c.PartitionsCount, ReplicationFactor: c.ReplicationFactor, Version: c.Version,
		Silent: c.Silent, Missing: c.Missing, NotReady: c.NotReady, OwnStore: c.OwnStore,
		Findings: convert(c.Findings, func(f backoffice.Finding) Finding { return Finding{Level: Level(f.Level), What: f.What, Cure: f.Cure} }),
		Nodes: convert(c.Nodes, func(n backoffice.ClusterNode) ClusterNode {
			copies := convert(n.Partitions, func(p backoffice.ClusterCopy) ClusterCopy { return ClusterCopy(p) })
			return ClusterNode{NodeID: n.NodeID, Address: n.Address, Version: n.Version, Partitions: copies}
		}),
		Exporters: convert(c.Exporters, func(e backoffice.ClusterExporter) ClusterExporter {
			progress := convert(e.Partitions, func(p backoffice.ExporterProgress) ExporterProgress { return ExporterProgress(p) })
			return ClusterExporter{ExporterID: e.ExporterID, Partitions: progress, GivenUp: e.GivenUp}
		}),
	}
}

func (d Diagnosis) served() backoffice.Diagnosis {
	return backoffice.Diagnosis{
		NodeID:   d.NodeID,
		Findings: convert(d.Findings, func(f DoctorFinding) backoffice.DoctorFinding { return backoffice.DoctorFinding(f) }),
		Expiries: convert(d.Expiries, func(e Expiry) backoffice.Expiry { return backoffice.Expiry(e) }),
	}
}
