package recovery

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/ops"
)

// recoverModels finds the deployments that the backup lacks. After the first complete recovery, the engine may have newer ones.
func (r *run) recoverModels(ctx context.Context) error {
	if !r.restore.AwaitsRecovery {
		return nil
	}
	if err := r.recoverDecisions(ctx); err != nil {
		return err
	}
	return eachItem(ctx, r.old.Definitions, ops.DefinitionFilter{Latest: true}, func(d ops.Definition) error {
		if d.DeployedAt < r.period().From || isBuiltIn(d.ResourceName) {
			return nil
		}
		// A user deploys it, because it may get another version number, which a tenant's pin would then name.
		lost, err := r.lacksProcess(ctx, d.Key)
		if lost {
			r.lose(d.ResourceName, d.Version, "the process "+d.ProcessID+" was deployed after the backup: deploy it, then recover again")
		}
		return err
	})
}

func isBuiltIn(resource string) bool { return strings.HasPrefix(resource, flows.BuiltInFolder) }

func (r *run) lose(resource string, version int32, reason string) {
	r.LostModels = append(r.LostModels, Item{TransactionID: resource, State: fmt.Sprint("version ", version), Error: reason})
}

// lacksProcess reports whether the engine has neither a recorded version of a process, nor one that a user has put in its place.
func (r *run) lacksProcess(ctx context.Context, key int64) (bool, error) {
	recorded, err := r.old.Definition(ctx, key)
	if err != nil {
		return false, err
	}
	found, err := sdk.LatestProcesses(ctx, r.engine, recorded.ProcessID)
	if err != nil || len(found) == 0 {
		return err == nil, err
	}
	latest, checksum := found[0], sha256.Sum256([]byte(recorded.XML))
	if bytes.Equal(latest.Checksum, checksum[:]) {
		return false, nil
	}
	if isBuiltIn(latest.ResourceName) { // The restart may have given it a new version.
		return recorded.DeployedAt >= r.since.UnixMilli(), nil
	}
	return latest.Version < recorded.Version, nil
}

// recoverDecisions deploys each DMN file again that has a later version of a decision than the engine, oldest first.
func (r *run) recoverDecisions(ctx context.Context) error {
	finder, lost := ops.NewFinder(r.old), map[int64]bool{}
	latest := ops.Terms{All: []ops.Term{{Field: "isLatestVersion", Operator: ops.Equal, Values: []any{true}}}}
	err := eachItem(ctx, finder.Decisions, latest, func(d ops.Decision) error {
		// The protocol has no other query for the version of a decision.
		evaluated, err := r.engine.Gateway().EvaluateDecision(ctx, &gatewaypb.EvaluateDecisionRequest{DecisionId: d.ID})
		if err != nil && status.Code(err) != codes.NotFound {
			return err
		}
		if evaluated.GetDecisionVersion() < d.Version {
			lost[d.RequirementsKey] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	oldestFirst := func(ctx context.Context, t ops.Terms, page ops.Page) (ops.List[ops.DecisionRequirements], error) {
		page.Ascending = true
		return finder.DecisionRequirements(ctx, t, page)
	}
	return eachItem(ctx, oldestFirst, ops.Terms{}, func(file ops.DecisionRequirements) error {
		if !lost[file.Key] {
			return nil
		}
		content, err := finder.DecisionXML(ctx, file.Key)
		if err != nil {
			return err
		}
		if _, err := r.engine.Deploy(ctx, sdk.Resource{Name: file.ResourceName, Content: []byte(content)}); err != nil {
			r.lose(file.ResourceName, file.Version, "it cannot be deployed again: "+status.Convert(err).Message())
			return nil
		}
		r.Decisions++
		return nil
	})
}
