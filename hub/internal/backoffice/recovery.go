package backoffice

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/hub/internal/recovery"
)

// Recovers lets operators recover a restored engine. previousStore is the address of the operations store from before the restore.
// It is a setting, and no part of the action, because it may have a password.
func Recovers(engine *sdk.Client, previousStore string) Option {
	return func(a *API) { a.recovery = recoverySetup{engine, previousStore} }
}

type recoverySetup struct {
	engine        *sdk.Client
	previousStore string
}

// maxListed bounds the payments that the result of a recovery names. The node's log has all of them.
const maxListed = 20

// recoveryAPI ends the wait that follows a restore.
type recoveryAPI struct {
	recoverySetup
	log     *slog.Logger
	perform performFunc
}

// requestRecovery serves POST /api/v1/recovery.
func (a *recoveryAPI) requestRecovery(r *request) (any, error) {
	var body struct {
		why
		Since time.Time `json:"since"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	last, err := a.lastRestore(r.Context())
	switch {
	case err != nil:
		return nil, err
	case a.previousStore == "":
		return nil, refuse(http.StatusConflict, "set it on every node with the role hub, and restart them", "operations.previousStore is not set")
	case body.Since.IsZero() && last.BackupAt.IsZero():
		return nil, wrong("since must be the time at which the restored backup was taken")
	}
	return a.perform(r, plan{
		kind: contract.ActionRecover, reason: body.Reason, targets: []contract.ActionTarget{{}},
		details: contract.ActionDetails{Since: recovery.Since(last, body.Since)},
		effect:  "the payments, batches, refunds and cancellations from after the backup come back; then the restored work continues",
	})
}

func (a *recoveryAPI) lastRestore(ctx context.Context) (last restored.Restore, err error) {
	if a.engine != nil {
		last, err = restored.Last(ctx, a.engine)
	}
	if err == nil && last.At.IsZero() {
		err = refuse(http.StatusConflict, "no action is needed", "this cluster knows of no restore that needs a recovery")
	}
	return last, err
}

// skipRecovery serves POST /api/v1/recovery/skip.
func (a *recoveryAPI) skipRecovery(r *request) (any, error) {
	var body why
	if err := r.read(&body); err != nil {
		return nil, err
	}
	if _, err := a.lastRestore(r.Context()); err != nil {
		return nil, err
	}
	return a.perform(r, plan{
		kind: contract.ActionSkipRecovery, reason: body.Reason, targets: []contract.ActionTarget{{}},
		effect: "the restored payments and batches continue, also any that were cancelled after the backup, and refunds are made again",
	})
}

func (a *recoveryAPI) carryOut(ctx context.Context, action contract.OperatorAction) (contract.ActionItem, error) {
	last, err := a.lastRestore(ctx)
	if err != nil {
		return contract.ActionItem{}, err
	}
	if action.At.Before(last.At) {
		return failed("it was requested before the last restore"), nil
	}
	if action.Kind == contract.ActionSkipRecovery {
		if err := restored.End(ctx, a.engine); err != nil {
			return contract.ActionItem{}, err
		}
		return succeeded("the restored work continues without a recovery"), nil
	}
	old, err := recovery.OpenStore(ctx, a.previousStore)
	if err != nil {
		return failed("operations.previousStore: %v", err), nil
	}
	defer old.Close()
	report, err := recovery.Run(ctx, a.engine, old, action.Since)
	if err != nil {
		return contract.ActionItem{}, err
	}
	return a.resultOf(report), nil
}

func (a *recoveryAPI) resultOf(report recovery.Report) contract.ActionItem {
	lines, missing := []string{report.String()}, report.NotRecovered()
	for i, item := range missing {
		a.log.Warn("a payment or batch was not recovered", "id", item.TransactionID, "state", item.State, "error", item.Error)
		if i < maxListed {
			lines = append(lines, fmt.Sprintf("%s (%s) was not recovered: %s", item.TransactionID, item.State, item.Error))
		}
	}
	if len(missing) > maxListed {
		lines = append(lines, fmt.Sprintf("the log of the node lists %d more", len(missing)-maxListed))
	}
	for i, item := range report.Stopped {
		a.log.Warn("a payment was lost in the restore before it paid", "id", item.TransactionID)
		if i < maxListed {
			lines = append(lines, item.StoppedLine())
		}
	}
	if len(report.Stopped) > maxListed {
		lines = append(lines, fmt.Sprintf("so do %d more, which the log of the node lists", len(report.Stopped)-maxListed))
	}
	return contract.ActionItem{Done: len(missing) == 0, Detail: strings.Join(lines, "; ")}
}
