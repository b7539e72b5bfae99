package batch

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/platform/transient"
)

const (
	// apiPayerSearch is the namespace of the instances of batch-payers.
	apiPayerSearch = "batch.payers"
	// maxPayerPause bounds the pause after a lookup without a response. That is a tenth of the batch's age.
	maxPayerPause = 5 * time.Minute
	// payersAtOnce is low, because these lookups do not share the queue of their account system.
	payersAtOnce = 4
)

// startPayerSearch has the payers of a file looked up now. A row may wait for its date, an approver or its turn, and an alias such as a
// phone number may belong to another customer by then. It is idempotent.
func startPayerSearch(ctx context.Context, engine Engine, tenant string, order contract.BatchOrder) error {
	if order.Retry != nil {
		return nil
	}
	_, err := createOnce(ctx, engine, sdk.Once{
		OnceKey:   sdk.OnceKey{Tenant: tenant, API: apiPayerSearch, Key: order.ID + "/" + order.File},
		BodyHash:  []byte(apiPayerSearch),
		ProcessID: flows.BatchPayers,
		Variables: map[string]any{contract.VarTenant: tenant, contract.VarBatch: order},
	})
	return err
}

// PartySearchHandler serves contract.JobBatchPayers, also for [StartPayeeSearch]. A job may be repeated, and the first account that is
// found for a payer stands.
func PartySearchHandler(client *sdk.Client, payees PayeeSearch, now func() time.Time) sdk.Handler {
	type input struct {
		Request     contract.BatchPayersRequest `json:"request" required:"handler"`
		FindsPayees bool                        `json:"findsPayees"`
	}
	handling := sdk.Handling[input, struct{}]{
		Calls: func(in input) string {
			if in.FindsPayees {
				return "payees of " + in.Request.Tenant
			}
			return "payers of " + in.Request.Tenant
		},
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[struct{}] {
			var err error
			if request := job.Variables.Request; job.Variables.FindsPayees {
				err = payees(ctx, request.Tenant, request.Batch)
			} else {
				err = payerSearch{client, now, request}.run(ctx)
			}
			switch {
			case err == nil:
				return sdk.Done(struct{}{})
			case transient.Is(err), ctx.Err() != nil:
				return sdk.NotSent[struct{}](&sdk.Busy{After: time.Second, Cause: err})
			}
			return sdk.NotSent[struct{}](err)
		},
	}
	return sdk.HandleWith(contract.JobBatchPayers, handling, sdk.MaxJobs(stepsAtOnce), sdk.Lease(10*time.Second))
}

type payerSearch struct {
	client *sdk.Client
	now    func() time.Time
	contract.BatchPayersRequest
}

func (s payerSearch) run(ctx context.Context) error {
	if err := restored.Check(ctx, s.client, time.UnixMilli(s.Batch.TakenAt)); err != nil { // The recovery may bring earlier results.
		return err
	}
	for part := 0; part*contract.BatchPart < s.Batch.Payments; part++ {
		rows, err := Part(ctx, s.client, s.Tenant, s.Batch, part)
		if errors.Is(err, sdk.ErrNotFound) { // The rows have expired. Until then, even those of a cancelled batch can be retried.
			return nil
		}
		if err != nil {
			return err
		}
		aliases := aliasesOf(rows)
		err = each(ctx, payersAtOnce, len(aliases), func(ctx context.Context, i int) error { return s.storeAccount(ctx, aliases[i]) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (s payerSearch) storeAccount(ctx context.Context, party contract.Party) error {
	_, err := bindingsOf(s.client, s.Tenant, s.Batch).Bind(ctx, party, func() (payers.Binding, error) {
		found, err := lookup.AccountOf(ctx, s.client, s.Tenant, party)
		responded := found.Outcome == contract.Done || found.IsRejected()
		if err == nil && !responded {
			pause := min(max(s.now().Sub(time.UnixMilli(s.Batch.TakenAt))/10, time.Second), maxPayerPause)
			err = &sdk.Busy{After: pause, Cause: payers.ErrNoResponse}
		}
		return payers.Binding{Account: found.Account, Name: found.Name}, err
	})
	return err
}

// aliasesOf returns the distinct payers of some rows that are not named by their accounts.
func aliasesOf(rows []contract.BatchRow) (aliases []contract.Party) {
	for _, row := range rows {
		if payers.IsAlias(row.Payer) && !slices.Contains(aliases, row.Payer) {
			aliases = append(aliases, row.Payer)
		}
	}
	return aliases
}
