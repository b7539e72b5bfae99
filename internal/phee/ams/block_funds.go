package ams

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// BlockFunds serves block-funds: reserve the payer's money. When nobody can say whether the hold is there, it is fenced by its
// release before the flow is told that it failed.
func BlockFunds(systems jobs.Systems) sdk.Handler {
	return movement[shape.Payment]{
		jobType: "block-funds", operation: contract.OpHold,
		of: func(p shape.Payment) (tenant, key string) { return p.Tenant, p.Key(contract.OpHold) },
		do: func(ctx context.Context, system ams.System, p shape.Payment) ams.Outcome[ams.Receipt] {
			sum, err := shape.Money(p.Debit())
			if err != nil {
				return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "%s", err)
			}
			return then(account(ctx, system, p.Account, p.From()), func(payer ams.Account) ams.Outcome[ams.Receipt] {
				return system.Hold(ctx, ams.HoldRequest{Reference: ams.Reference(p.Key(contract.OpHold)), Account: payer, Amount: sum})
			})
		},
		answer: func(p shape.Payment, result contract.Result) shape.Variables {
			answer := failed(shape.VarPrepareFailed, result, shape.PayerSide)
			answer[contract.VarHold] = result
			if result.Outcome == contract.Done {
				answer[shape.VarTransferCode] = p.Key(contract.OpHold)
				answer["transferResponse-PREPARE"] = shape.TextOf(transferResponse{p.Key(contract.OpHold), "PREPARE", result.Reference})
			}
			return answer
		},
		keep: func(held ams.Receipt) shape.Variables { // a late booking needs the account, and some flows never look it up
			return shape.Variables{contract.VarPayerLookup: contract.LookupResult{Result: contract.Result{Outcome: contract.Done}, Account: string(held.Account)}}
		},
		giveUp: func(ctx context.Context, p shape.Payment) shape.Variables {
			fenced := jobs.Ask(ctx, systems, p.Tenant, func(ctx context.Context, system ams.System) ams.Outcome[ams.Receipt] {
				return jobs.Trust(system.Release(ctx, ams.ReleaseRequest{
					Reference: ams.Reference(p.Key(contract.OpRelease)), Hold: ams.Reference(p.Key(contract.OpHold)),
				}), ams.Reference(p.Key(contract.OpRelease)))
			})
			if receipt, done := fenced.Value(); done {
				return shape.Variables{contract.VarRelease: contract.Result{Outcome: contract.Done, Reference: string(receipt.Reference)}}
			}
			return nil // the hold stays in doubt
		},
	}.handler(systems)
}

// transferResponse is the variables transferResponse-PREPARE and -CREATE.
type transferResponse struct {
	TransferCode string `json:"transferCode"`
	Action       string `json:"action"`
	Reference    string `json:"reference"`
}
