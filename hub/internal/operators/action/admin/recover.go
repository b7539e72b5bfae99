package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
)

// Recovery is the request of [Kinds.Recover].
type Recovery struct {
	Reason string    `json:"reason"`
	Since  time.Time `json:"since"`
}

// Recover brings what happened after the backup into a restored hub, and lets the restored work continue.
func (k *Kinds) Recover() action.Kind[Recovery] {
	return action.Kind[Recovery]{
		Rules: action.Rules{
			Name: contract.ActionRecover, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Unaffected, Moves: action.Money,
		},
		Plan: k.planRecovery,
		Effect: action.Fixed(
			"the payments, batches, refunds and cancellations from after the backup come back; then the restored work continues"),
		Run: k.sinceLastRestore(k.recover),
	}
}

func (k *Kinds) planRecovery(ctx context.Context, _ action.Caller, r Recovery) (action.Plan, error) {
	last, err := k.lastRestore(ctx)
	switch {
	case err != nil:
		return action.Plan{}, err
	case last.OtherLog.Active, last.At.IsZero():
		return action.Plan{}, action.Conflict("restore it, or accept the loss with payhub backup recover --nothing",
			"the engine began empty or was set back, and only a restored one can be recovered")
	case r.Since.IsZero() && last.BackupAt.IsZero():
		return action.Plan{}, action.Invalid("since must be the time at which the restored backup was taken")
	}
	details := contract.ActionDetails{Since: recovery.Since(last, r.Since)}
	return action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{}}, Details: details}, nil
}

func (k *Kinds) lastRestore(ctx context.Context) (restored.Restore, error) {
	last, err := restored.Last(ctx, k.Client)
	if err == nil && last.At.IsZero() && last.OtherLog.StoppedAt.IsZero() {
		err = action.Conflict("no action is needed", "this cluster knows of no restore that needs a recovery")
	}
	return last, err
}

// sinceLastRestore fails an action that a backup has brought back, because it was meant for an earlier restore.
func (k *Kinds) sinceLastRestore(run func(context.Context, contract.OperatorAction) (contract.ActionItem, error)) action.RunFunc {
	return func(ctx context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
		last, err := k.lastRestore(ctx)
		if err != nil {
			return contract.ActionItem{}, err
		}
		if a.At.Before(last.At) {
			return action.Failed("it was requested before the last restore"), nil
		}
		if a.At.Before(last.OtherLog.StoppedAt) {
			return action.Failed("it was requested before the hub found another log in a store"), nil
		}
		return run(ctx, a)
	}
}

func (k *Kinds) recover(ctx context.Context, a contract.OperatorAction) (contract.ActionItem, error) {
	old, err := recovery.OpenStore(ctx, k.PreviousStore)
	if err != nil {
		return action.Failed("the previous store cannot be read: %v. If it is lost, request payhub backup recover --nothing", err), nil
	}
	defer old.Close()
	lost, err := k.Actions.LostSince(ctx, old, a.Since)
	if err != nil {
		return contract.ActionItem{}, err
	}
	report, err := recovery.Run(ctx, k.Client, old, a.Since, k.WrapRecoverer)
	if err != nil {
		return contract.ActionItem{}, err
	}
	return k.resultOf(report, lost), nil
}

// maxListed bounds the entries of each list in the result of a recovery. The node's log has all of them.
const maxListed = 20

// listed logs each item, and returns the lines of the first ones. more is the format of a line that counts the rest.
func listed[T any](items []T, more string, logAndDescribe func(T) string) (lines []string) {
	for i, item := range items {
		if line := logAndDescribe(item); i < maxListed {
			lines = append(lines, line)
		}
	}
	if len(items) > maxListed {
		lines = append(lines, fmt.Sprintf(more, len(items)-maxListed))
	}
	return lines
}

func (k *Kinds) resultOf(report recovery.Report, lost []action.LostAction) contract.ActionItem {
	log, missing := k.Actions.Log, report.NotRecovered()
	lines := slices.Concat(
		[]string{report.String()},
		listed(missing, "the log of the node lists %d more", func(item recovery.Item) string {
			log.Warn("a payment or batch was not recovered", "id", item.TransactionID, "state", item.State, "error", item.Error)
			return fmt.Sprintf("%s (%s) was not recovered: %s", item.TransactionID, item.State, item.Error)
		}),
		listed(report.Stopped, "so do %d more, which the log of the node lists", func(item recovery.Item) string {
			log.Warn("a payment was lost in the restore before it paid", "id", item.TransactionID)
			return item.StoppedLine()
		}),
		listed(report.LostAgreements, "the log of the node lists %d more agreements", func(item recovery.Item) string {
			log.Warn("an agreement was lost in the restore", "id", item.TransactionID, "state", item.State, "error", item.Error)
			return item.LostAgreementLine()
		}),
		listed(lost, "the log of the node lists %d more actions", func(a action.LostAction) string {
			log.Warn("an operator's action was lost in the restore", "id", a.ID, "action", a.Kind, "by", a.By,
				"state", a.State, "restoreRule", a.Rule)
			return a.String()
		}),
	)
	return contract.ActionItem{Done: len(missing) == 0, Detail: strings.Join(lines, "; ")}
}
