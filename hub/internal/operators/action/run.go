package action

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// runTimeout bounds one attempt at an action. The longest is a recovery, which writes every payment since the backup.
const runTimeout = 6 * time.Hour

// jobInput has the variables of an action's instance.
type jobInput struct {
	contract.ActionRecord
	confirmation
}

// confirmation is set once an approved action has been found to have the effect that was shown. From then on its own progress changes
// that effect, so a later delivery of the job must not compare again.
type confirmation struct {
	EffectConfirmed bool `json:"effectConfirmed"`
}

type jobOutput struct {
	Result contract.ActionResult `json:"actionResult"`
}

// Handlers serve [contract.JobOperatorAct].
func (s *Service) Handlers() []sdk.Handler {
	return []sdk.Handler{sdk.Handle(contract.JobOperatorAct, s.handle, sdk.Timeout(runTimeout))}
}

func (s *Service) handle(ctx context.Context, job sdk.Job[jobInput]) sdk.Outcome[jobOutput] {
	record := job.Variables.ActionRecord
	if record.Action.Approval && !record.Agreed() {
		return sdk.Fatal[jobOutput](errors.New("the action has not been approved by a second operator"))
	}
	result, err := s.confirmAndRun(ctx, job.Variables)
	if MustWait(err) {
		return sdk.NotSent[jobOutput](err)
	}
	if err != nil {
		return sdk.Retryable[jobOutput](err, 0) // Run is idempotent.
	}
	return sdk.Done(jobOutput{result})
}

func (s *Service) confirmAndRun(ctx context.Context, in jobInput) (contract.ActionResult, error) {
	a := in.Action
	kind, err := s.kind(a.Kind)
	if err != nil {
		return failAll(a, Failed("%v", err)), nil
	}
	// An action that an earlier release has stored has no typed effect, and keeps that release's checks.
	mustConfirm := a.Approval && a.TypedEffect != nil && len(a.Targets) > 0 && !in.EffectConfirmed
	if mustConfirm {
		change, err := s.confirm(ctx, kind, a)
		if err != nil {
			return contract.ActionResult{}, err
		}
		if change != "" {
			return failAll(a, Failed("the approval has lapsed, and nothing was done: %s", change).Stating(contract.Fact{Code: "lapsed"})), nil
		}
	}
	return s.run(ctx, kind, in.ActionRecord)
}

// confirm computes the effect of an approved action again. It returns how that has changed, or records that it has not.
func (s *Service) confirm(ctx context.Context, kind declared, a contract.OperatorAction) (change string, err error) {
	now := draft{OperatorAction: a}
	if now.effect, err = kind.effect(ctx, a); err == nil && a.TypedEffect.Priced {
		err = s.price(ctx, &now)
	}
	rejection, rejected := errors.AsType[*Error](err)
	switch {
	case rejected && rejection.Code != CodeUnavailable && rejection.Code != CodeUnsupported: // Another node may be able to tell.
		return rejection.Message, nil
	case errors.Is(err, ops.ErrNotFound), IsGone(err):
		return "what it acts on no longer exists", nil
	case err != nil:
		return "", err
	}
	if part := difference(*a.TypedEffect, now.effect.ActionEffect); part != "" {
		return "its " + part + " have changed since the request; check the effect, and request it again", nil
	}
	view, err := s.Engine.Lookup(ctx, KeyOf(a.ID))
	if err != nil {
		return "", err
	}
	return "", s.Engine.SetVariables(ctx, view.Key, confirmation{EffectConfirmed: true})
}

func failAll(a contract.OperatorAction, item contract.ActionItem) contract.ActionResult {
	result := contract.ActionResult{Outcome: contract.ActionFailed}
	for _, target := range a.Targets {
		item.ActionTarget = target
		result.Items = append(result.Items, item)
	}
	return result
}

// run executes an action target by target, from where it was suspended. It returns only transient errors.
func (s *Service) run(ctx context.Context, kind declared, record contract.ActionRecord) (result contract.ActionResult, err error) {
	a := record.Action
	if record.Approval != nil {
		a = a.WithoutRows(record.Approval.LeaveOut)
	}
	if record.Result != nil {
		result.Items = record.Result.Items[:min(len(record.Result.Items), len(a.Targets))]
	}
	for i, target := range a.Targets[len(result.Items):] {
		if kind.Interruptible {
			if result.Outcome, err = s.interruption(ctx, record, i); result.Outcome != "" || err != nil {
				return result, err
			}
		}
		item, err := kind.run(ctx, a, target)
		item.ActionTarget = target
		switch {
		case err == nil:
		case IsTransient(err), MustWait(err):
			return result, err
		default:
			item.Done, item.Detail, item.Fact = false, "rejected: "+status.Convert(err).Message(), factOf(err)
		}
		result.Items = append(result.Items, item)
	}
	result.Outcome = outcomeOf(result.Items)
	return result, nil
}

func outcomeOf(items []contract.ActionItem) contract.ActionOutcome {
	done := 0
	for _, item := range items {
		if item.Done {
			done++
		}
	}
	switch done {
	case len(items):
		return contract.ActionDone
	case 0:
		return contract.ActionFailed
	}
	return contract.ActionPartly
}

// factOf returns the fact of a target that an error has failed.
func factOf(err error) contract.Fact {
	if rejection, rejected := errors.AsType[*Error](err); rejected && rejection.Fact.Code != "" {
		return rejection.Fact
	}
	return contract.Fact{Code: "failed"}
}
