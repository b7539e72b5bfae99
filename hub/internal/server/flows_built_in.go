package server

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/ops"
)

// unmarkedFlows has the SHA-256 checksums of the built-in flows of the three releases that did not mark them. It never changes.
//
//go:embed flows_built_in.sha256
var unmarkedFlows string

// isBuiltIn reports whether a deployed version is the unchanged built-in flow of any release.
func isBuiltIn(p *enginepb.LatestProcess) bool {
	if strings.HasPrefix(p.ResourceName, flows.BuiltInFolder) {
		return true
	}
	if slices.Contains(strings.Fields(unmarkedFlows), fmt.Sprintf("%x", p.Checksum)) {
		return true
	}
	flow, found := flows.Find(p.BpmnProcessId)
	return found && bytes.Equal(p.Checksum, modelChecksum(flow.BPMN()))
}

func modelChecksum(model []byte) []byte {
	sum := sha256.Sum256(model)
	return sum[:]
}

// keepUsersVersions removes each built-in flow from models whose latest version a user has deployed. That version may have a check
// that the built-in flow lacks.
func (d flowDeployer) keepUsersVersions(ctx context.Context, models []sdk.Resource) ([]sdk.Resource, error) {
	var ids []string
	names := map[string]string{}
	for _, f := range slices.Concat(flows.Catalogue(), flows.WithLegs()) {
		name := flows.BuiltInFolder + f.File
		if slices.ContainsFunc(models, func(r sdk.Resource) bool { return r.Name == name }) {
			ids, names[f.ProcessID] = append(ids, f.ProcessID), name
		}
	}
	if len(ids) == 0 {
		return models, nil
	}
	latest, err := d.latestVersions(ctx, ids)
	if err != nil {
		return nil, err
	}
	models = slices.Clone(models)
	for _, p := range slices.DeleteFunc(latest, isBuiltIn) {
		d.node.log.Info("a user's version of a built-in flow stays in use, and is not upgraded", "flow", p.BpmnProcessId, "version", p.Version)
		models = slices.DeleteFunc(models, func(r sdk.Resource) bool { return r.Name == names[p.BpmnProcessId] })
	}
	return models, nil
}

// latestVersions queries the engine. Zeebe and the older nodes of a rolling upgrade do not know that query, so the operations store,
// which lags, is the fallback.
func (d flowDeployer) latestVersions(ctx context.Context, ids []string) ([]*enginepb.LatestProcess, error) {
	latest, err := sdk.LatestProcesses(ctx, d.client, ids...)
	unknownQuery := errors.Is(err, sdk.ErrNotSupported) || status.Code(err) == codes.Internal
	if !unknownQuery {
		return latest, err
	}
	if d.store == nil {
		d.node.log.Warn("the deployed flows cannot be read, so built-in flows replace any version with the same id", "cause", err)
		return nil, nil
	}
	for _, id := range ids {
		stored, err := latestDefinitions(ctx, d.store, id)
		if err != nil {
			return nil, status.Errorf(codes.Unavailable, "read the deployed flows: %v", err)
		}
		for _, definition := range stored {
			latest = append(latest, versionOf(definition))
		}
	}
	return latest, nil
}

func versionOf(d ops.Definition) *enginepb.LatestProcess {
	return &enginepb.LatestProcess{
		BpmnProcessId: d.ProcessID, Version: d.Version, ResourceName: d.ResourceName, Checksum: modelChecksum([]byte(d.XML)),
	}
}
