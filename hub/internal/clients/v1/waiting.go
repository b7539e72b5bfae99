package v1

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// Waiting returns up to limit of the payments that a caller has ordered for a tenant, and that can still be cancelled. The rows of
// batches are left out.
func (a *API) Waiting(ctx context.Context, tenant, creator string, limit int) (all []public.Payment, err error) {
	h, viewer := payments{a, finder{a}}, public.Viewer{Tenant: tenant}
	states := []contract.State{contract.Received, contract.Reserved}
	if owner, _ := a.Orders.Tenants.Get(tenant); owner.CollectionRepeats > 0 {
		states = append(states, contract.Aborted)
	}
	for _, state := range states {
		filter, page := ops.CallerFilter{Tenant: tenant, State: state, CreatedBy: creator}, ops.Page{Limit: maxPage}
		for more := true; more && len(all) < limit; more = page.After != "" {
			rows, err := a.Store.CallerPayments(ctx, filter, page)
			if err != nil {
				return nil, err
			}
			for _, row := range rows.Items {
				p, err := h.listed(ctx, row)
				if err != nil {
					return nil, err
				}
				if p != nil && p.Terms.CreatedBy == creator && viewer.Ordered(p) && isWaiting(p) {
					all = append(all, public.Of(p, viewer))
				}
			}
			page.After = rows.Next
		}
	}
	return all[:min(len(all), limit)], nil
}

func isWaiting(p *payment.Payment) bool {
	awaitsPayer := payment.StageOf(p) == payment.RequestAwaitsPayer && p.Terms.PayerRail == ""
	return p.Terms.BatchID == "" && (payment.MayCancel(p) || payment.MayRepeat(p) || awaitsPayer)
}

// Cancel cancels a tenant's payment for an operator. If it is too late for that, the error is a *rest.Problem.
func (a *API) Cancel(ctx context.Context, tenant, id, operator string) error {
	h, viewer := payments{a, finder{a}}, public.Viewer{Tenant: tenant}
	p, err := h.find.byID(ctx, viewer, id)
	if err == nil {
		_, err = h.stop(ctx, viewer, p, operator)
	}
	return err
}
