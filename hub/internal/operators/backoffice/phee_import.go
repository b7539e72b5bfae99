package backoffice

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// maxPartBody has room for a part whose cells are all full.
const maxPartBody = 2 << 20

var partLimits = jsonlimit.Limits{Depth: 8, Items: imported.MaxRows, Members: 32, Values: 32 * imported.MaxRows}

// importPart serves POST /api/v1/imports/{tenant}. A file is approved once, like a user's engine command.
func (a *API) importPart(r *request) (any, error) {
	var part imported.Part
	if err := cmp.Or(r.plain(), r.readWithin(maxPartBody, partLimits, &part)); err != nil {
		return nil, err
	}
	ctx, tenant := r.Context(), r.PathValue("tenant")
	changes, err := a.imports.Add(ctx, tenant, part, func(file imported.Summary) error {
		if len(a.actions.FourEyes) == 0 {
			return nil
		}
		shown, _ := json.Marshal(map[string]any{"tenant": tenant, "file": file}) // strings and numbers only
		_, err := a.UseApproval(ctx, r.actor, admin.Command{Method: "ImportPayments", Request: shown})
		return err
	})
	switch {
	case errors.Is(err, imported.ErrRejected):
		return nil, refuse(http.StatusUnprocessableEntity, "fix that, and import the file again", "%v", err)
	case status.Code(err) == codes.FailedPrecondition:
		return nil, refuse(http.StatusConflict, "a dry run shows the approver the same checksum", "%s", status.Convert(err).Message())
	case err != nil:
		return nil, err
	}
	auth.NoteEffect(ctx, "%d payments of %s are imported", len(part.Rows), tenant)
	return a.reportImport(ctx, tenant, part.Rows, changes), nil
}

// importedPayments finds imported payments by a whole id. They are in the engine alone, so no list of the store has them.
type importedPayments struct{ imported.Store }

// find returns the payments with a transaction id or a request id that the caller may see. tenant may be empty.
func (i importedPayments) find(ctx context.Context, tenant, id, requestID string) (found []ops.Transfer, _ error) {
	for _, owner := range i.Tenants {
		if tenant != "" && tenant != owner || action.CheckTenant(ctx, owner) != nil {
			continue
		}
		row, err := i.ByID(ctx, owner, id)
		if errors.Is(err, sdk.ErrNotFound) {
			row, err = i.ByRequestID(ctx, owner, requestID)
		}
		if err == nil {
			found = append(found, transferOfRow(owner, row))
		} else if !errors.Is(err, sdk.ErrNotFound) {
			return nil, err
		}
	}
	return found, nil
}

// show returns the payment with an id, or ops.ErrNotFound.
func (i importedPayments) show(ctx context.Context, id string) (any, error) {
	found, err := i.find(ctx, "", id, "")
	if len(found) == 0 {
		return nil, cmp.Or(err, ops.ErrNotFound)
	}
	return TransferDetail{Transfer: found[0], Instances: []ops.Instance{}, Incidents: []ops.Incident{}, Actions: []ops.Action{}}, nil
}

// explain replaces the error of an action on a payment that the store lacks because it is imported.
func (i importedPayments) explain(r *http.Request, err error) error {
	if !errors.Is(err, ops.ErrNotFound) {
		return err
	}
	if found, _ := i.find(r.Context(), "", r.PathValue("id"), ""); len(found) == 0 { // Without the engine, err is all that is known.
		return err
	}
	return refuse(http.StatusConflict, "to change its status, import its row again with another outcome",
		"the payment is imported from Payment Hub EE, so payhub cannot act on it").with(contract.Fact{Code: "imported"})
}

// fill completes a first page that is empty, if its filter has nothing but one id and a tenant.
func (i importedPayments) fill(ctx context.Context, list *ops.List[ops.Transfer], f ops.TransferFilter, page ops.Page) error {
	byID := ops.TransferFilter{Tenant: f.Tenant, AnyTenant: f.AnyTenant, TransactionID: f.TransactionID, Requests: f.Requests, ByHolder: f.ByHolder}
	if f.TransactionID == "" {
		byID.CorrelationID = f.CorrelationID
	}
	isFirstPage := page.After == "" && page.Before == "" && page.Offset == 0
	if len(list.Items) > 0 || !isFirstPage || !reflect.DeepEqual(f, byID) {
		return nil
	}
	found, err := i.find(ctx, cmp.Or(f.Tenant, f.AnyTenant), f.TransactionID, f.CorrelationID)
	list.Items, list.Total = append(list.Items, found...), int64(len(found))
	return err
}

func transferOfRow(tenant string, r imported.Row) ops.Transfer {
	text := func(p contract.Party) string {
		if p.Type == "" {
			return p.ID
		}
		return p.Type + ":" + p.ID
	}
	s := r.Status()
	return ops.Transfer{
		TransactionID: r.TransactionID, CorrelationID: r.RequestID, Tenant: tenant, Payer: text(r.Payer), Payee: text(r.Payee),
		Amount: r.Amount.Value, Currency: r.Amount.Currency, State: string(s.State), Reason: s.Reason,
		StartedAt: r.StartedAt, ChangedAt: max(r.StartedAt, r.EndedAt), EndedAt: r.EndedAt,
		Details: ops.TransferDetails{
			Payer: ops.TransferParty{Type: r.Payer.Type, ID: r.Payer.ID}, Payee: ops.TransferParty{Type: r.Payee.Type, ID: r.Payee.ID},
			Code: string(s.Code), Summary: &ops.TransferSummary{Kind: string(payment.KindTransfer), Receipt: r.Receipt, ReasonCode: string(s.Code)},
		},
	}
}
