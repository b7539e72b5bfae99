package action

import (
	"context"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
)

// Act stores an action that the routes of /channel and /batchtransactions have planned and authorized, and waits for its result. Those
// routes expect a misfit in that result, so it is rejected here only if an approver would be asked.
func (s *Service) Act(ctx context.Context, a contract.OperatorAction) (contract.ActionRecord, error) {
	kind, err := s.kind(a.Kind)
	if err != nil {
		return contract.ActionRecord{}, err
	}
	caller := Caller{Name: a.By, ActionID: uuid.NewString()}
	anyTenant := a.Attach != nil || a.Kind == contract.ActionMigrate
	d, err := s.draftOf(kind, caller, Plan{
		Reason: a.Reason, Targets: a.Targets, Details: a.ActionDetails, Approval: a.Approval, AnyTenant: anyTenant,
	})
	if err != nil {
		return contract.ActionRecord{}, err
	}
	if d.effect, err = kind.effect(ctx, d.OperatorAction); err != nil && d.Approval {
		return contract.ActionRecord{}, err
	}
	if err := s.priceAndCheck(ctx, caller, &d); err != nil {
		return contract.ActionRecord{}, err
	}
	if err := s.admit(ctx, &d); err != nil {
		return contract.ActionRecord{}, err
	}
	if err := s.store(ctx, d.OperatorAction, nil); err != nil {
		return contract.ActionRecord{}, err
	}
	latest, err := s.Await(ctx, d.ID)
	return latest.ActionRecord, err
}
