package backoffice

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// acted is what the job of an action writes.
type acted struct {
	Result contract.ActionResult `json:"actionResult"`
}

// actionTimeout bounds one attempt at an action. The longest is a recovery, which writes every payment since the backup.
const actionTimeout = 6 * time.Hour

// Handlers serve contract.JobOperatorAct. The job may come any number of times: whatever it does, it does once.
func (a *API) Handlers() []sdk.Handler {
	return []sdk.Handler{sdk.Handle(contract.JobOperatorAct, a.act, sdk.Timeout(actionTimeout))}
}

// act carries an action out, target by target.
func (a *API) act(ctx context.Context, job sdk.Job[contract.ActionRecord]) sdk.Outcome[acted] {
	record := job.Variables
	if record.Action.Approval && !record.Agreed() {
		return sdk.Fatal[acted](errors.New("the action has not been approved by a second operator"))
	}
	result, err := a.carryOut(ctx, record)
	if mustWait(err) {
		return sdk.NotSent[acted](err)
	}
	if err != nil {
		return sdk.Retryable[acted](err, 0) // what is done already is found done
	}
	return sdk.Done(acted{result})
}

// carryOut does an action, target by target, from where it was suspended. After an error, which is transient, it may be done again.
func (a *API) carryOut(ctx context.Context, record contract.ActionRecord) (result contract.ActionResult, err error) {
	action := record.Action
	if record.Result != nil {
		result.Items = record.Result.Items[:min(len(record.Result.Items), len(action.Targets))]
	}
	for i, target := range action.Targets[len(result.Items):] {
		if result.Outcome, err = a.interruption(ctx, record, i); result.Outcome != "" || err != nil {
			return result, err
		}
		item, err := a.actOn(ctx, action, target)
		item.ActionTarget = target
		switch {
		case err == nil:
		case passing(err), mustWait(err):
			return result, err
		default:
			item.Detail = "rejected: " + status.Convert(err).Message()
		}
		result.Items = append(result.Items, item)
	}
	done := 0
	for _, item := range result.Items {
		if item.Done {
			done++
		}
	}
	switch done {
	case len(action.Targets):
		result.Outcome = contract.ActionDone
	case 0:
		result.Outcome = contract.ActionFailed
	default:
		result.Outcome = contract.ActionPartly
	}
	return result, nil
}

// actOn acts on one target. An error is one of the engine; what cannot be done for other reasons is an item that is not done.
func (a *API) actOn(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	s := a.subjects()
	switch action.Kind {
	case contract.ActionRetry, contract.ActionResolve:
		return s.instanceActions.repairIncident(ctx, action, t)
	case contract.ActionCancel:
		return s.instanceActions.cancel(ctx, t)
	case contract.ActionSetVariables:
		return s.instanceActions.setVariables(ctx, action, t)
	case contract.ActionMove:
		if t.Token != 0 {
			return a.moveInBatch(ctx, action, t)
		}
		return s.instanceActions.move(ctx, action, t)
	case contract.ActionMigrate:
		return a.migrate(ctx, action, t)
	case contract.ActionDecide:
		return s.transferActions.decide(ctx, action, t)
	case contract.ActionRefund:
		return s.transferActions.refund(ctx, action, t)
	case contract.ActionOpenAccount, contract.ActionFund, contract.ActionBlockAccount, contract.ActionUnblockAccount:
		return s.ledgers.changeAccount(ctx, action, t)
	case contract.ActionConfirmMove:
		return s.places.confirmMove(ctx, action, t)
	case contract.ActionPauseRail, contract.ActionResumeRail, contract.ActionRegisterRail:
		return s.rails.changeRail(ctx, action, t)
	case contract.ActionSealSubmission, contract.ActionDecideSubmission, contract.ActionUploadResponse:
		return s.rails.submissions.act(ctx, action, t)
	case contract.ActionDisableWebhook, contract.ActionStopKey:
		return s.clients.stop(ctx, action, t)
	case contract.ActionReturn:
		return s.transferActions.reportReturn(ctx, action, t)
	case contract.ActionAssign:
		return s.transferActions.assign(ctx, action, t)
	case contract.ActionApproveBatch, contract.ActionApproveNewRows:
		return a.approveBatch(ctx, action, t)
	case contract.ActionRecover, contract.ActionSkipRecovery:
		return s.recoveries.carryOut(ctx, action)
	case contract.ActionApplySettings:
		return s.settings.apply(ctx, action)
	case contract.ActionEngine:
		return succeeded("%s may send this command once", action.By), nil
	case contract.ActionSettle:
		if t.Break != "" && action.Settle == contract.InboxDismiss {
			return s.breaks.dismissBreak(ctx, action, t)
		}
		return s.inbox.settle(ctx, action, t)
	case contract.ActionAssignBreak, contract.ActionNoteBreak: // the store applies them when it gets the result
		return succeeded("it is recorded with the break"), nil
	case contract.ActionBook:
		return s.bookings.book(ctx, action, t)
	case contract.ActionAcceptStatement, contract.ActionWithdrawStatement:
		return s.reconciliations.carryOut(ctx, action)
	case contract.ActionSignDay:
		return s.dayCloses.closeDay(ctx, action, t)
	}
	return failed("unknown action kind %q", action.Kind), nil
}

// succeeded is an item that is done.
func succeeded(format string, args ...any) contract.ActionItem {
	return contract.ActionItem{Done: true, Detail: fmt.Sprintf(format, args...)}
}

// absent is an item of which the engine knows nothing, or nothing any more.
func absent(item contract.ActionItem) contract.ActionItem {
	item.Gone = true
	return item
}

// failed is an item that could not be done.
func failed(format string, args ...any) contract.ActionItem {
	return contract.ActionItem{Detail: fmt.Sprintf(format, args...)}
}

// mustWait reports whether an action cannot be carried out yet, although nothing has failed.
func mustWait(err error) bool {
	var busy *sdk.Busy
	return errors.As(err, &busy)
}
