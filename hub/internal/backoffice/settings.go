package backoffice

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/settings"
	"github.com/payhub/payhub/hub/ops"
)

// SettingsService checks and applies changes of the tenants' settings.
type SettingsService interface {
	// Propose validates a change, and completes it with its base and its diff.
	Propose(ctx context.Context, c settings.Change) (settings.Change, error)
	// Apply checks a change again and stores it. It is idempotent.
	Apply(ctx context.Context, action contract.OperatorAction, c settings.Change) (settings.Version, error)
	History(ctx context.Context) (settings.History, error)
	Document(ctx context.Context, v settings.Version) (string, error)
}

// Settings lets administrators change the tenants' settings.
func Settings(service SettingsService) Option { return func(a *API) { a.settings = service } }

// maxSettingsBody fits about a thousand tenants.
const maxSettingsBody = 1 << 20

// settingsAPI lists and changes the versions of the tenants' settings. service is nil on a node without tenants.
type settingsAPI struct {
	service SettingsService
	perform performFunc
}

// listVersions serves GET /api/v1/settings, newest first.
func (a *settingsAPI) listVersions(r *request) (any, error) {
	if _, err := r.query("limit"); err != nil { // the list has one page
		return nil, err
	}
	if a.service == nil {
		return ops.List[settings.Version]{Items: settings.History{}}, nil
	}
	history, err := a.service.History(r.Context())
	slices.Reverse(history)
	return ops.List[settings.Version]{Items: history}, err
}

// requestChange serves POST /api/v1/settings.
func (a *settingsAPI) requestChange(r *request) (any, error) {
	var body struct {
		why
		Document  string `json:"document"`
		Version   int    `json:"version"`
		AllowMove bool   `json:"allowMove"`
	}
	err := r.readUpTo(maxSettingsBody, &body)
	switch {
	case err != nil:
		return nil, err
	case (body.Document == "") == (body.Version == 0):
		return nil, wrong("set either document, or the version to roll back to")
	case a.service == nil:
		return nil, refuse(http.StatusConflict, "list a tenant in hub.tenants, and restart the node", "this node serves no tenants")
	case body.Version != 0:
		if body.Document, err = a.documentOf(r.Context(), body.Version); err != nil {
			return nil, err
		}
	}
	change, err := a.service.Propose(r.Context(), settings.Change{Document: body.Document, AllowMove: body.AllowMove})
	if errors.Is(err, settings.ErrRejected) {
		return nil, refuse(http.StatusUnprocessableEntity, "nothing has changed; see docs/guides/operate/settings.md", "%v", err)
	}
	if err != nil {
		return nil, err
	}
	variables, _ := json.Marshal(change) // it has only strings and numbers
	return a.perform(r, plan{
		kind: contract.ActionApplySettings, reason: body.Reason, targets: []contract.ActionTarget{{}},
		details: contract.ActionDetails{Variables: variables},
		effect:  fmt.Sprintf("all nodes change to version %d of the settings\n%s", change.Base+1, strings.Join(change.Diff, "\n")),
	})
}

func (a *settingsAPI) documentOf(ctx context.Context, number int) (string, error) {
	history, err := a.service.History(ctx)
	if err != nil {
		return "", err
	}
	if number < 1 || number > len(history) {
		return "", refuse(http.StatusNotFound, "see payhub config history", "the settings have no version %d", number)
	}
	return a.service.Document(ctx, history[number-1])
}

func (a *settingsAPI) apply(ctx context.Context, action contract.OperatorAction) (contract.ActionItem, error) {
	if a.service == nil {
		return failed("the node that got the action serves no tenants"), nil
	}
	var change settings.Change
	if err := json.Unmarshal(action.Variables, &change); err != nil {
		return contract.ActionItem{}, err
	}
	version, err := a.service.Apply(ctx, action, change)
	if errors.Is(err, settings.ErrRejected) {
		return failed("%v", err), nil
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return succeeded("version %d of the settings is in force", version.Number), nil
}
