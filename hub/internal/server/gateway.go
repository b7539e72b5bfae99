package server

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gateway/rest"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/dev/processtest"
	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/hub/internal/operators/enginebatch"
	"github.com/payhub/payhub/hub/internal/operators/enginequery"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/network"
	"google.golang.org/grpc"
)

// gatewayVersion is reported to clients. They compare it with Zeebe's versions, so it is the version whose API is served.
const gatewayVersion = "8.8.0"

// streamWorkers is the number of long-lived goroutines that serve gRPC calls, whose stacks need not grow again. Further calls get their own.
const streamWorkers = 512

// joinAsGateway joins a cluster without an engine.
func joinAsGateway(ctx context.Context, p process) error {
	p.starting("the gateway looks for its cluster (engine.initialContactPoints names nodes of it), " +
		"or waits for the upgrade of every node (see its log)")
	peers, err := clusterNetwork(p.node, p.listeners)
	if err != nil {
		return err
	}
	g, err := enginenode.OpenGateway(ctx, enginenode.GatewayConfig{
		ClusterID: p.Engine.ClusterID, Zone: p.Engine.Zone, Program: program(p.node), Network: peers,
		GRPCAddress: topologyAddress(&p.Config, p.listeners.address(listenGRPC)), Fatal: p.fail, Logger: p.log,
	})
	if err != nil {
		return failure.AtStart(err)
	}
	p.onStop("membership of the cluster", func(context.Context) error { return g.Close() })
	p.onReady("cluster", g.Ready)
	p.cluster.gateway.Store(g)
	return nil
}

// ownGateway is the gateway of this process.
type ownGateway struct {
	*gateway.Server
	batches enginebatch.Operations // a hub sets its API before the HTTP listener serves
}

// startGateway serves gRPC and the engine's REST API. store and clock may be nil.
func startGateway(p process, router gateway.Router, store *ops.Store, clock *processtest.Clock) (*ownGateway, error) {
	n, l := p.node, p.listeners
	// Metrics come before access control, so that rejected calls are counted.
	options := slices.Concat([]grpc.ServerOption{grpc.NumStreamWorkers(streamWorkers)}, n.telemetry.GRPCOptions(), l.access.GRPCOptions())
	workers, stores := &restore.WorkerBarrier{}, restore.NewComparison(n.Loaded, p.cluster.exporterStates, n.log)
	server, err := gateway.New(gateway.Config{
		Router: router, Version: gatewayVersion, Options: options, CheckDeployment: checkDeployment(n, deployed.New(store)),
		CheckWorker: workers.Check, BeforeRestoreLookup: stores.Await, DivertStart: n.generations.divertStart,
	})
	if err != nil {
		return nil, failure.AtStart(err)
	}
	// A hub reports invalid tenants, and each generation replaces these.
	if tenants, invalid := tenantsOf(n, n.Hub.Tenants); invalid == nil && len(n.Hub.Tenants) > 0 {
		n.generations.checkDirectStarts(l.access, tenants, deployed.New(store))
	}
	l.inProcess = []grpc.DialOption{
		gateway.InProcess(server, n.telemetry.CountCall, l.access.GuardOwnCall),
		gateway.InProcessJobs(server, n.telemetry.CountStream, l.access.GuardOwnStream),
	}
	l.unmetered = gateway.InProcess(server)
	client, err := sdk.Dial(l.address(listenGRPC), sdk.WithGRPC(l.unmetered, network.GRPC()))
	if err != nil {
		return nil, failure.AtStart(err)
	}
	n.onStop("client of the gateway", func(context.Context) error { return client.Close() })
	workers.Connect(n.Loaded, client)
	if restore.MayHaveWitness(n.Loaded) {
		n.onWarnings(stores.Warnings)
		partitions := func() int { return len(p.cluster.member().Router().PartitionIDs()) }
		n.background(func(ctx context.Context) { stores.Run(ctx, client, partitions, n.telemetry.Jobs) })
	}
	listener := l.bound[listenGRPC]
	go func() {
		if err := server.Serve(listener); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
			n.fail(fmt.Errorf("the gRPC listener ended: %w", err))
		}
	}()
	n.onStop("gateway", func(ctx context.Context) error { server.Stop(ctx); return nil })
	publishAccessRecords(n, l.access, server.PublishMessage)

	g := &ownGateway{Server: server}
	c := rest.Config{Ending: l.draining, StartBatch: g.batches.Start, ControlBatch: g.batches.Control}
	if clock != nil {
		n.devActuator.Attach(&c, clock, server, n.Engine.Partitions)
	}
	if store != nil {
		c.Queries = enginequery.New(store)
	} else {
		c.NoQueries = "this node has no operations store; set operations.store, or call a node that has one"
	}
	l.handleCommon("/v2/", l.access.REST(c, server, store))
	if !n.HasRole("hub") { // a hub serves the listener once it has added its routes
		l.serveRoutes()
	}
	return g, nil
}
