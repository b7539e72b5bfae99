package reconcile

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// heldError stops a run until an operator has decided. Nothing of its statement is stored, not even a layout.
type heldError struct {
	ops.StatementHold
	reason string
}

func (e heldError) Error() string { return e.reason }

// isUnchecked reports whether the run's statement rests on the word of one operator, where that is not enough. The hub cannot tell an
// invented file from the provider's. Options can narrow a rail's own statement or save a layout, so they count as an upload does.
func (r *intake) isUnchecked() bool {
	if !r.removal.checksUploads || r.removal.approved || r.options == nil {
		return false
	}
	plain := ops.StatementOptions{Name: r.options.Name, Rail: r.options.Rail, KnownAccountsOnly: r.options.KnownAccountsOnly}
	return r.rail == nil || !reflect.DeepEqual(*r.options, plain)
}

// checkApproval stops a run that lacks an approval: its statement is unchecked, or it would clear open breaks as a dismissal does.
func (r *intake) checkApproval(ctx context.Context, file []byte) error {
	if r.removal.dryRun || !r.removal.guarded && !r.isUnchecked() {
		return nil
	}
	hold := ops.StatementHold{FromRail: r.rail != nil}
	dismisses := false
	for _, s := range r.removed {
		target, err := describeRemoval(ctx, r.history, r.tenant, &s)
		if err != nil {
			return err
		}
		hold.Replaces = append(hold.Replaces, target)
		approved := r.removal.approved && slices.Contains(r.removal.withdraws, s.Run)
		dismisses = dismisses || target.OpenBreaks > 0 && !approved
	}
	reason := "the statement is held, because it counts only with the approval of a second user"
	switch {
	case !dismisses && !r.isUnchecked():
		return nil
	case r.options == nil:
		return errors.New("the statement has open breaks now, so its withdrawal needs an approval: request it again")
	case dismisses:
		reason = "the file replaces a statement that has open breaks, which needs the approval of a second user"
	}
	hold.Statement = r.describeHeld(file)
	return heldError{hold, reason}
}

// describeHeld returns the run's statement as its approver sees it.
func (r *intake) describeHeld(file []byte) *contract.HeldStatement {
	summary := r.current.Summary
	held := &contract.HeldStatement{By: r.removal.by, Rows: summary.Rows, NewAccounts: summary.NewAccounts}
	if len(file) > 0 {
		held.Checksum = fmt.Sprintf("sha256:%x", sha256.Sum256(file))
	}
	held.Options, _ = json.Marshal(r.options) // they have only strings and booleans
	if r.layout != nil {
		held.Layout, _ = json.Marshal(r.layout)
	}
	for _, total := range r.survey.totals.rows() {
		held.Totals = append(held.Totals, contract.Amount{Value: total.Amount, Currency: total.Currency})
	}
	for _, b := range summary.Balances {
		held.Balances = append(held.Balances, contract.HeldBalance{
			Account: b.Account,
			Opening: contract.Amount{Value: b.Opening, Currency: b.Currency},
			Closing: contract.Amount{Value: b.Closing, Currency: b.Currency},
		})
	}
	return held
}

// startWithHeldFile starts a run with the statement of the held one that it accepts, if there is one.
func (s *Service) startWithHeldFile(ctx context.Context, request ops.Reconciliation) (ops.Reconciliation, error) {
	if request.Accepts == "" {
		return s.Start(ctx, request, nil)
	}
	earlier, err := s.runs.Get(ctx, request.Accepts)
	if err != nil {
		return request, err
	}
	if earlier.Held == nil || earlier.Held.AcceptedAs != "" {
		return request, InvalidError{errors.New("the statement is no longer held")}
	}
	if err := s.checkHeldLayout(ctx, earlier); err != nil {
		return request, err
	}
	var content []byte
	if !earlier.Held.FromRail {
		if content, err = s.runs.HeldFile(ctx, earlier.ID); err != nil {
			return request, err
		}
	}
	request.Statement = earlier.Statement
	return s.Start(ctx, request, content)
}

// AcceptedRun returns the id of the run that an action starts with the statement that it accepts.
func AcceptedRun(action string) string { return "accepted-" + action }
