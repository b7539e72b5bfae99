package admin

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/auth"
)

// SettingsService checks and applies changes of the tenants' settings.
type SettingsService interface {
	// Propose validates a change, and completes it with its base and its diff.
	Propose(ctx context.Context, c settings.Change) (settings.Change, error)
	// Apply checks a change again and stores it. It is idempotent.
	Apply(ctx context.Context, a contract.OperatorAction, c settings.Change) (settings.Version, error)
	History(ctx context.Context) (settings.History, error)
	Document(ctx context.Context, v settings.Version) (string, error)
}

// SettingsChange is the request of [Kinds.ApplySettings]. It has a document, or the version to roll back to.
type SettingsChange struct {
	Reason    string `json:"reason"`
	Document  string `json:"document"`
	Version   int    `json:"version"`
	AllowMove bool   `json:"allowMove"`
}

// ApplySettings replaces the tenants' settings on all nodes.
func (k *Kinds) ApplySettings() action.Kind[SettingsChange] {
	return action.Kind[SettingsChange]{
		Rules: action.Rules{
			Name: contract.ActionApplySettings, Needs: auth.Administer, Approval: action.UnderMakerChecker, Restore: action.Reapplied,
			Moves: action.NoMoney,
		},
		Plan:   k.planSettings,
		Effect: settingsEffect,
		Run:    k.applySettings,
	}
}

func (k *Kinds) planSettings(ctx context.Context, _ action.Caller, r SettingsChange) (plan action.Plan, err error) {
	switch {
	case (r.Document == "") == (r.Version == 0):
		return plan, action.Invalid("set either document, or the version to roll back to")
	case k.Settings == nil:
		return plan, action.Conflict("list a tenant in hub.tenants, and restart the node", "this node serves no tenants")
	case r.Version != 0:
		if r.Document, err = k.documentOf(ctx, r.Version); err != nil {
			return plan, err
		}
	}
	change, err := k.Settings.Propose(ctx, settings.Change{Document: r.Document, AllowMove: r.AllowMove})
	if errors.Is(err, settings.ErrRejected) {
		return plan, action.Unprocessable("nothing has changed; see docs/guides/operate/cluster.md", "%v", err)
	}
	if err != nil {
		return plan, err
	}
	plan = action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{}}}
	plan.Details.Variables, err = json.Marshal(change)
	return plan, err
}

func (k *Kinds) documentOf(ctx context.Context, number int) (string, error) {
	history, err := k.Settings.History(ctx)
	if err != nil {
		return "", err
	}
	if number < 1 || number > len(history) {
		return "", action.NotFound("see payhub config history", "the settings have no version %d", number)
	}
	return k.Settings.Document(ctx, history[number-1])
}

// settingsEffect needs no second look at the settings in force, because Apply rejects a change whose base is no longer the latest.
func settingsEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	var change settings.Change
	err := json.Unmarshal(a.Variables, &change)
	return action.Describe("all nodes change to version %d of the settings\n%s", change.Base+1, strings.Join(change.Diff, "\n")), err
}

func (k *Kinds) applySettings(ctx context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
	if k.Settings == nil {
		return action.Failed("the node that got the action serves no tenants"), nil
	}
	var change settings.Change
	if err := json.Unmarshal(a.Variables, &change); err != nil {
		return contract.ActionItem{}, err
	}
	version, err := k.Settings.Apply(ctx, a, change)
	if errors.Is(err, settings.ErrRejected) {
		return action.Failed("%v", err), nil
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return action.Succeeded("version %d of the settings is in force", version.Number), nil
}
