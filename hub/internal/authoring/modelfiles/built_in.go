package modelfiles

import (
	"context"
	"log/slog"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/upgrade"
)

// KeepUsersVersions removes each built-in flow from models whose latest version a user has deployed. That version may have a check
// that the built-in flow lacks.
func KeepUsersVersions(ctx context.Context, client *sdk.Client, log *slog.Logger, models []sdk.Resource) ([]sdk.Resource, error) {
	var ids []string
	names := map[string]string{}
	for _, f := range flows.All() {
		name := flows.BuiltInFolder + f.File
		if slices.ContainsFunc(models, func(r sdk.Resource) bool { return r.Name == name }) {
			ids, names[f.ProcessID] = append(ids, f.ProcessID), name
		}
	}
	if len(ids) == 0 {
		return models, nil
	}
	latest, err := sdk.LatestProcesses(ctx, client, ids...)
	if err != nil {
		return nil, err
	}
	models = slices.Clone(models)
	for _, p := range slices.DeleteFunc(latest, upgrade.IsBuiltIn) {
		log.Info("a user's version of a built-in flow stays in use, and is not upgraded", "flow", p.BpmnProcessId, "version", p.Version)
		models = slices.DeleteFunc(models, func(r sdk.Resource) bool { return r.Name == names[p.BpmnProcessId] })
	}
	return models, nil
}
