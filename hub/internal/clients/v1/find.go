package v1

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/await"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// found is a payment with its instance. key and view are zero once it has left the engine.
type found struct {
	*payment.Payment
	key  sdk.OnceKey
	view sdk.InstanceView
}

// finder reads payments.
type finder struct{ *API }

const maxID = 128

// named returns the payment that a request's path names, if its caller may see it.
func (f finder) named(r *rest.Request) (p found, err error) {
	var unresolved error // while the account system is down, a key still finds the payments that name its aliases
	r.Viewer, unresolved = f.Resolve(r.Context(), r.Viewer)
	err = sdk.ErrNotFound
	if id := r.PathValue("id"); len(id) <= maxID {
		p, err = f.byID(r.Context(), r.Viewer, id)
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return p, cmp.Or[error](unresolved, rest.Errorf(rest.NotFound, "there is no such payment"))
	}
	return p, err
}

func (f finder) byID(ctx context.Context, viewer public.Viewer, id string) (found, error) {
	if p, err := f.inEngine(ctx, viewer, id); !errors.Is(err, sdk.ErrNotFound) {
		return p, err
	}
	if p, err := f.recorded(ctx, viewer, id); !errors.Is(err, sdk.ErrNotFound) {
		return p, err
	}
	return f.byOutsideID(ctx, viewer, id)
}

// inEngine returns the first payment with an id that a viewer may see.
func (f finder) inEngine(ctx context.Context, viewer public.Viewer, id string) (found, error) {
	query := journal.Search{Tenant: viewer.Tenant, ID: id, Scope: journal.ScopeOrdered | journal.ScopeReceived | journal.ScopeRequests}
	if f.isOnMojaloop(viewer.Tenant) {
		query.Scope |= journal.ScopeSchemeRequests
	}
	query.Others = func(api string) ([]string, error) {
		others := slices.DeleteFunc(f.Tenants.IDs(), func(tenant string) bool { return tenant == viewer.Tenant })
		return f.Engine.KeyOwners(ctx, others, api, id)
	}
	return journal.Find(query, func(key sdk.OnceKey) (found, error) {
		p, err := f.byKey(ctx, key)
		if err == nil && !viewer.Sees(p.Payment) {
			return found{}, sdk.ErrNotFound
		}
		return p, err
	})
}

func (f finder) byKey(ctx context.Context, key sdk.OnceKey) (found, error) {
	view, err := f.Engine.Lookup(ctx, key)
	if err != nil {
		return found{}, err
	}
	if intake.IsPlaceholder(view) {
		return found{}, sdk.ErrNotFound
	}
	return f.read(ctx, key, view)
}

func (f finder) read(ctx context.Context, key sdk.OnceKey, view sdk.InstanceView) (found, error) {
	if key.API == journal.APIRequest || key.API == journal.APIRefund || key.API == contract.APISchemeTransactionRequests {
		return f.readRequest(ctx, key, view)
	}
	p, err := journal.Load(ctx, f.Engine, key.Tenant, key.Key, view)
	return found{p, key, view}, err
}

// readRequest returns the transfer of a request to pay or a refund, and the request itself while it has none.
func (f finder) readRequest(ctx context.Context, key sdk.OnceKey, view sdk.InstanceView) (_ found, err error) {
	var request *journal.Request
	switch owner, _ := f.Tenants.Get(key.Tenant); {
	case key.API == journal.APIRequest && owner.Scheme != tenant.SchemeLocal:
		return f.readSentRequest(ctx, key, view, owner.Scheme)
	case key.API == contract.APISchemeTransactionRequests:
		if request, err = receivedRequest(key, view); err != nil {
			return found{}, err
		}
	default:
		request = journal.ReadRequest(view)
	}
	// The transfer may have started without the request's knowing, for example just before an operator cancelled the request.
	payer := request.Terms.Tenant
	id := cmp.Or(request.Results[contract.VarTransfer].TransactionID, refund.TransferID(payer, key.Key))
	transfer, err := f.byKey(ctx, sdk.OnceKey{Tenant: payer, API: journal.APITransfer, Key: id})
	if p := request.Payment(); p != nil && errors.Is(err, sdk.ErrNotFound) {
		return found{p, key, view}, nil
	}
	if err != nil {
		return found{}, err
	}
	if transfer.Terms.Kind == "" { // its journal has no instruction
		transfer.Terms.Instruction = request.Terms.Instruction
	}
	transfer.key, transfer.Terms.CorrelationID = key, key.Key
	return transfer, nil
}

// recorded finds a payment through the operations store: one that has left the engine, or whose request has.
func (f finder) recorded(ctx context.Context, viewer public.Viewer, id string) (found, error) {
	if f.Store == nil {
		return found{}, sdk.ErrNotFound
	}
	rows, err := f.rowsOf(ctx, viewer, id)
	if err != nil {
		return found{}, err
	}
	var best found
	for _, row := range rows { // oldest first, so a transfer replaces its request
		p, err := f.current(ctx, row)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return found{}, err
		}
		if row.TransactionID != id && p.Terms.RefundOf == "" {
			p.Terms.Kind = payment.KindRequest
		}
		// If a key was used again, both payments have the same references, and a COMMITTED one counts.
		paid := best.Payment != nil && best.Status().State == contract.Committed
		if viewer.Sees(p.Payment) && !paid {
			best = p
		}
	}
	if best.Payment == nil {
		return best, sdk.ErrNotFound
	}
	return best, nil
}

// rowsOf returns the rows with an id, and those of the transfer that a request with that id has started. The transfer's id depends on the
// payer's tenant, which is the viewer's or that of the request's row.
func (f finder) rowsOf(ctx context.Context, viewer public.Viewer, id string) ([]ops.Transfer, error) {
	ids := []string{id, refund.TransferID(viewer.Tenant, id)}
	rows, err := f.Store.TransfersByID(ctx, ids...)
	if err != nil {
		return nil, err
	}
	queried := len(ids)
	for _, row := range rows {
		if transfer := refund.TransferID(row.Tenant, id); row.Request && !slices.Contains(ids, transfer) {
			ids = append(ids, transfer)
		}
	}
	if len(ids) == queried {
		return rows, nil
	}
	return f.Store.TransfersByID(ctx, ids...)
}

// current returns the payment of a row from the engine, or else the final state that the store has.
func (f finder) current(ctx context.Context, row ops.Transfer) (found, error) {
	key := sdk.OnceKey{Tenant: cmp.Or(row.Tenant, row.PayeeTenant), API: journal.APITransfer, Key: row.TransactionID}
	switch {
	case row.HasJournal():
		key = entry.KeyOf(row.Payment.Terms)
	case row.Request && row.Details.Original != "":
		key.API = journal.APIRefund
	case row.Request && row.PayeeTenant != row.Tenant && f.isOnMojaloop(row.Tenant):
		key.API = contract.APISchemeTransactionRequests
	case row.Request:
		key.Tenant, key.API = row.PayeeTenant, journal.APIRequest
	}
	p, err := f.byKey(ctx, key)
	switch {
	case !errors.Is(err, sdk.ErrNotFound):
	case row.Request && row.State == string(contract.RequestRejected):
		return found{Payment: rejectedRequest(row)}, nil
	case !row.Request && (row.EndedAt > 0 || !row.HasJournal()): // Without its journal, the key was only a guess.
		return found{Payment: row.Payment}, nil
	}
	return p, err
}

func rejectedRequest(row ops.Transfer) *payment.Payment {
	d := row.Details
	request := journal.Request{
		Terms: payment.Terms{
			TransactionID: row.TransactionID, Tenant: row.Tenant, PayeeTenant: row.PayeeTenant, RefundOf: d.Original,
			Payer: contract.Party{Type: d.Payer.Type, ID: d.Payer.ID}, Payee: contract.Party{Type: d.Payee.Type, ID: d.Payee.ID},
			Amount:      contract.Amount{Value: row.Amount, Currency: row.Currency},
			Instruction: payment.Instruction{CreatedBy: d.CreatedBy, Description: d.Note, Labels: payment.Labels{Reference: row.ClientRef}},
		},
		History: payment.History{AcceptedAt: row.StartedAt, ChangedAt: row.EndedAt},
	}
	if d.Original == "" {
		request.Terms.Kind = payment.KindRequest
	}
	return request.Rejected(contract.Code(d.Code), row.Reason)
}

// The bounds of the time between two reads of a payment for whose next change the engine cannot wait.
const (
	firstPause = 10 * time.Millisecond
	lastPause  = 500 * time.Millisecond
)

// until reads a payment again until it satisfies a condition. After the wait, or if a read fails, it returns the latest state.
func (f finder) until(ctx context.Context, p found, wait time.Duration, reached func(found) bool) found {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	defer context.AfterFunc(f.Draining, cancel)()
	for pause := firstPause; p.view.Key != 0 && ctx.Err() == nil && !reached(p); pause = min(2*pause, lastPause) {
		next, err := f.after(ctx, p, pause)
		if err != nil {
			break
		}
		p = next
	}
	return p
}

// afterFlow is byKey once the payment's flow has ended, or else after a pause.
func (f finder) afterFlow(ctx context.Context, key sdk.OnceKey) (found, error) {
	view, err := f.Engine.AwaitJournal(ctx, key, 0, lastPause)
	if err != nil {
		return f.byKey(ctx, key)
	}
	return f.read(ctx, key, view)
}

// after reads a payment as soon as its flow has news for the caller, or else after a pause.
func (f finder) after(ctx context.Context, p found, pause time.Duration) (found, error) {
	ownFlowRuns := !p.view.Ended && p.key.Key == p.Terms.TransactionID
	if !ownFlowRuns {
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
		return f.byKey(ctx, p.key)
	}
	length := 0 // waits for the flow's end
	if await.MayNeedCaller(p.Terms) {
		length = len(p.view.Journal)
	}
	view, err := f.Engine.AwaitJournal(ctx, p.key, length, lastPause)
	if err != nil {
		return p, err
	}
	return f.read(ctx, p.key, view)
}
