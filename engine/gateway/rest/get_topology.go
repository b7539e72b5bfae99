package rest

import (
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// Topology is the answer of GET /v2/topology.
type Topology struct {
	Brokers           []Broker `json:"brokers"`
	ClusterID         string   `json:"clusterId,omitempty"`
	ClusterSize       int32    `json:"clusterSize"`
	PartitionsCount   int32    `json:"partitionsCount"`
	ReplicationFactor int32    `json:"replicationFactor"`
	GatewayVersion    string   `json:"gatewayVersion"`
	// LastCompletedChangeID is the last purge in payhub dev, and otherwise empty: /actuator/cluster has the changes of a cluster.
	LastCompletedChangeID string `json:"lastCompletedChangeId"`
}

// Broker is a node of the cluster.
type Broker struct {
	NodeID     int32             `json:"nodeId"`
	BrokerID   string            `json:"brokerId"` // NodeID as a string
	Host       string            `json:"host"`
	Port       int32             `json:"port"`
	Version    string            `json:"version"`
	Partitions []BrokerPartition `json:"partitions"`
}

// BrokerPartition is a partition on a node.
type BrokerPartition struct {
	PartitionID int32  `json:"partitionId"`
	Role        string `json:"role"`   // leader, follower or inactive
	Health      string `json:"health"` // healthy, unhealthy or dead
}

func (a *api) getTopology(c *call) (any, error) {
	topology, err := a.Engine.Topology(c.Context(), &gatewaypb.TopologyRequest{})
	if err != nil {
		return nil, err
	}
	t := TopologyOf(topology)
	if a.LastChange != nil {
		t.LastCompletedChangeID = a.LastChange()
	}
	return t, nil
}

// TopologyOf writes the answer of the gRPC call as that of the REST API.
func TopologyOf(r *gatewaypb.TopologyResponse) Topology {
	t := Topology{
		Brokers: []Broker{}, ClusterSize: r.GetClusterSize(), PartitionsCount: r.GetPartitionsCount(),
		ReplicationFactor: r.GetReplicationFactor(), GatewayVersion: r.GetGatewayVersion(), ClusterID: r.GetClusterId(),
	}
	for _, b := range r.GetBrokers() {
		broker := Broker{NodeID: b.GetNodeId(), Host: b.GetHost(), Port: b.GetPort(), Version: b.GetVersion(), Partitions: []BrokerPartition{}}
		broker.BrokerID = strconv.Itoa(int(broker.NodeID))
		for _, p := range b.GetPartitions() {
			broker.Partitions = append(broker.Partitions, BrokerPartition{
				PartitionID: p.GetPartitionId(), Role: strings.ToLower(p.GetRole().String()), Health: strings.ToLower(p.GetHealth().String()),
			})
		}
		t.Brokers = append(t.Brokers, broker)
	}
	return t
}
