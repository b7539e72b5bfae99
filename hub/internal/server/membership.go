package server

import (
	"context"
	"sync/atomic"

	"github.com/payhub/payhub/engine/gateway/actuator"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/backupcheck"
	"github.com/payhub/payhub/hub/internal/operators/doctor/examine"
)

// membership is this process's place in its cluster. Endpoints read it while the node starts, so its methods return nil until then.
type membership struct {
	engine   atomic.Pointer[enginenode.Node]
	gateway  atomic.Pointer[enginenode.Gateway] // of a gateway without an engine
	auditKey auditkey.Keeper
	verifier atomic.Pointer[backupcheck.Verifier] // of an engine with a backup store
}

func (m *membership) local() actuator.Cluster {
	if engine := m.engine.Load(); engine != nil {
		return engine
	}
	return nil
}

func (m *membership) backups() actuator.Backups {
	if engine := m.engine.Load(); engine != nil {
		return engine.Backups()
	}
	return nil
}

// nodes are those that a gateway without an engine forwards management requests to.
func (m *membership) nodes() actuator.Nodes {
	if g := m.gateway.Load(); g != nil {
		return g
	}
	return nil
}

func (m *membership) member() examine.Member {
	if engine := m.engine.Load(); engine != nil {
		return engine
	}
	if g := m.gateway.Load(); g != nil {
		return g
	}
	return nil
}

func (m *membership) exporterStates(ctx context.Context) enginenode.ExporterStates {
	if member := m.member(); member != nil {
		return member.ExporterStates(ctx)
	}
	return enginenode.ExporterStates{}
}
