package server

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gatewaypb"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/network"
	"google.golang.org/grpc"
)

// gatewayVersion is what clients are told. They compare it with Zeebe's versions, so it is the
// one whose calls are served.
const gatewayVersion = "8.8.0"

// streamWorkers is how many calls are served by goroutines that stay: their stacks have grown
// already. More calls at once get goroutines of their own.
const streamWorkers = 512

// gatewayAlone tells whether the node is a gateway of a cluster whose nodes are other processes.
func (n *node) gatewayAlone() bool { return n.HasRole("gateway") && !n.HasRole("engine") }

// joinAsGateway makes this process a member of a cluster without a part of the engine.
func (n *node) joinAsGateway(ctx context.Context) (*cluster.Router, error) {
	peers, err := n.network()
	if err != nil {
		return nil, err
	}
	g, err := enginenode.OpenGateway(ctx, enginenode.GatewayConfig{
		ClusterID: n.Engine.ClusterID, Zone: n.Engine.Zone, Program: enginenode.Program{Version: n.version, Zeebe: gatewayVersion}, Network: peers,
		GRPCAddress: n.grpcAddress(), Fatal: n.fail, Logger: n.log,
	})
	if err != nil {
		return nil, failed("start", err.Error(), "")
	}
	n.onStop("membership of the cluster", func(context.Context) error { return g.Close() })
	n.onReady("cluster", g.Ready)
	n.joined.Store(g)
	return g.Router(), nil
}

// startGateway serves gRPC, and REST with queries from the operations store, if there is one.
func (n *node) startGateway(router gateway.Router, store *ops.Store) error {
	options := slices.Concat(n.grpcSecurity(), []grpc.ServerOption{grpc.NumStreamWorkers(streamWorkers)}, n.calls.options())
	if n.guard != nil {
		options = append(options, n.guard.ServerOptions()...)
	}
	server, err := gateway.New(gateway.Config{Router: router, Version: gatewayVersion, Options: options})
	if err != nil {
		return failed("start", err.Error(), "")
	}
	n.gateway = server
	listener := n.listeners[listenGRPC]
	go func() {
		if err := server.Serve(listener); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
			n.fail(fmt.Errorf("the gRPC listener ended: %w", err))
		}
	}()
	n.onStop("gateway", func(ctx context.Context) error { server.Stop(ctx); return nil })
	n.publishAccessRecords(server.PublishMessage)
	n.startREST(store)
	return nil
}

// admission is how the hub asks this node's own gateway, if it uses that, whether more payments may begin; else nil.
func (n *node) admission() api.Admit {
	if n.Hub.Gateway != "" || n.gateway == nil {
		return nil
	}
	return func(o sdk.Once) (func(), error) {
		return n.gateway.Admit(n.gateway.IdempotencyPartition(o.Tenant, o.API, o.Key), o.MaxJobWait, o.Calls...)
	}
}

// dialGateway connects hub and connectors to the gateway they use: this node's own, or another
// one, which may be a real Zeebe's. A node without them needs none.
func (n *node) dialGateway() (*sdk.Client, error) {
	if !n.HasRole("hub") && !n.HasRole("connectors") {
		return nil, nil
	}
	address, security := n.Hub.Gateway, n.otherGatewaySecurity
	if address == "" {
		if n.listeners[listenGRPC] == nil {
			return nil, failed("start", "hub.gateway is empty and this node has no gateway of its own",
				"name a gateway, or give the node the role gateway")
		}
		address, security = n.listeners[listenGRPC].Addr().String(), n.ownGatewaySecurity
	}
	options, err := security()
	if err != nil {
		return nil, err
	}
	client, err := sdk.Dial(address, append(options, sdk.WithGRPC(network.GRPC()))...)
	if err != nil {
		return nil, failed("start", "gateway "+address+": "+err.Error(), "")
	}
	n.onStop("gateway client", func(context.Context) error { return client.Close() })
	if !n.HasRole("engine") && !n.HasRole("gateway") {
		n.publishAccessRecords(func(ctx context.Context, r *gatewaypb.PublishMessageRequest) (*gatewaypb.PublishMessageResponse, error) {
			return client.Gateway().PublishMessage(ctx, r)
		})
	}
	return client, nil
}
