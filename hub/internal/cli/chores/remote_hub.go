package chores

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/nodes"
	"github.com/payhub/payhub/hub/internal/cli/payments"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
)

// remoteHub calls the nodes' operations API.
type remoteHub struct {
	remote
	// reason and key are those of this run's request for a recovery.
	reason string
	key    uuid.UUID
}

func (r remoteHub) call(ctx context.Context, id int32, call kit.HTTPCall, response any) error {
	return r.at(ctx, id, apiListener, func(app *kit.App) error { return app.CallHTTP(ctx, call.Path, call, response) })
}

func (r remoteHub) get(ctx context.Context, id int32, path string, response any) error {
	return r.call(ctx, id, kit.HTTPCall{Method: http.MethodGet, Path: path}, response)
}

func (r remoteHub) restoreStatus(ctx context.Context, id int32) (backoffice.RestoreStatus, error) {
	var d backoffice.Diagnosis
	err := r.get(ctx, id, "/api/v1/doctor", &d)
	return d.Restore, err
}

// recovery may miss a request of the last moment, because the list lags. A second recovery then finds nothing left to do.
func (r remoteHub) recovery(ctx context.Context, id int32, since time.Time) (requested ops.Action, err error) {
	var earlier ops.List[ops.Action]
	if err := r.get(ctx, id, "/api/v1/actions?kind="+string(contract.ActionRecover), &earlier); err != nil {
		return requested, err
	}
	for _, a := range earlier.Items {
		if !a.State.Final() && !a.Action.At.Before(since) {
			return a, nil
		}
	}
	err = r.call(ctx, id, kit.HTTPCall{
		Method: http.MethodPost, Path: "/api/v1/recovery", Body: map[string]string{"reason": r.reason},
		Header: map[string]string{"X-CorrelationID": r.key.String()},
	}, &requested)
	return requested, err
}

func (r remoteHub) action(ctx context.Context, id int32, action string) (found ops.Action, err error) {
	err = r.get(ctx, id, "/api/v1/actions/"+url.PathEscape(action), &found)
	return found, err
}

func (r remoteHub) reconcile(ctx context.Context, id int32, tenant, day string) error {
	return r.at(ctx, id, apiListener, func(app *kit.App) error {
		return execute(ctx, payments.ReconcileCommand(app), "--tenant", tenant, "--date", day)
	})
}

// printFindings does not fail for a finding, because most are older than the restore.
func (r remoteHub) printFindings(ctx context.Context, id int32) error {
	var d backoffice.Diagnosis
	if err := r.get(ctx, id, "/api/v1/doctor", &d); err != nil {
		return err
	}
	nodes.PrintDiagnosis(r.app.Out, d)
	return nil
}
