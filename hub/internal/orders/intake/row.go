package intake

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/payment"
)

// StartRow implements [batch.Starter]. The row was validated when its batch was accepted.
func (s *Service) StartRow(ctx context.Context, tenantID string, order contract.BatchOrder, row contract.BatchRow) error {
	r, err := s.routeRow(tenantID, order, row)
	if err == nil {
		r, err = s.unlessForeign(ctx, r, row.RequestID)
	}
	if err != nil {
		return err
	}
	_, err = StartOn(ctx, s.Engine, r)
	if errors.Is(err, sdk.ErrKeyReused) { // only this row has its key, so a recovery has recorded that it was stopped
		return nil
	}
	return err
}

// RowOrder returns the order of a batch's row.
func RowOrder(owner tenant.Tenant, order contract.BatchOrder, row contract.BatchRow) Order {
	return Order{
		Envelope: Envelope{
			Tenant: owner, CreatedBy: order.CreatedBy, Key: row.RequestID, Batch: order.ID, Registrar: order.Institution, Program: order.Program,
			Entrance: contract.EntranceBatch,
		},
		Kind: payment.KindTransfer, Payer: row.Payer, Payee: row.Payee, Amount: row.Amount,
		Instruction: payment.Instruction{
			From: payment.Profile{Name: row.PayerName}, To: payment.Profile{Name: row.PayeeName, BankCode: row.BankCode, Address: row.PayeeAddress},
			Description: row.Note, Purpose: order.Purpose, BatchID: order.ID, Labels: payment.Labels{Reference: row.RequestID},
			ResolvedFrom: row.ResolvedFrom,
		},
		Details: Details{
			Note: row.Note, TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "BUSINESS"},
		},
	}
}

// routeRow keeps the institution or the named rail that the row got with its batch. A row that a route has matched takes today's route.
func (s *Service) routeRow(tenantID string, order contract.BatchOrder, row contract.BatchRow) (Request, error) {
	owner, known := s.Tenants.Get(tenantID)
	if !known {
		return Request{}, errors.New("tenant " + tenantID + " is not configured at this hub any more")
	}
	o := RowOrder(owner, order, row)
	o.Instruction.RetryOf = batch.EarlierAttempts(tenantID, order, row.Row)
	superseded := row.SupersededBy != ""
	if superseded && !slices.Contains(o.Instruction.RetryOf, row.SupersededBy) {
		o.Instruction.RetryOf = append(o.Instruction.RetryOf, row.SupersededBy)
	}
	// The rows never change, so their name is hash enough; the variables may look different in the next version.
	hash, err := hex.DecodeString(order.File)
	key := batch.PaymentKey(tenantID, order.ID, row.Row)
	r := Request{Once: sdk.Once{OnceKey: key, BodyHash: hash}, Terms: o.terms(key.Key), Details: o.Details, Counterparty: row.PayeeTenant}
	r.Terms.PayeeAtAcceptance = payment.Holder(row.PayeeAtAcceptance)
	if pinned := row.PayerAtAcceptance; pinned != nil {
		r.Terms.PinnedPayer = payment.PinnedPayer{Account: pinned.Account, Name: pinned.Name, Unknown: pinned.Account == ""}
	}
	isStranded := s.isStranded(owner, row)
	if row.Payee.FSP == "" && !owner.MayRouteTo(row.PayeeTenant) && !isStranded {
		r.Once.ProcessID, r.Terms.PayeeTenant = owner.Flow(), row.PayeeTenant
		r.Unplaced, r.NamesDFSP, r.Superseded = true, row.NamesDefault, superseded
	} else {
		route, routed := RailsFor(owner, row.Payee.FSP, row.Payee, row.Amount.Currency)
		if !routed || isStranded {
			route = tenant.Route{Rails: []string{row.PayeeTenant}}
		}
		r.payOut(route)
		r.Once.ProcessID, _ = owner.FlowFor(tenant.PurposePayout) // it has a default
	}
	if isStranded {
		r.Terms.ExpiresAt = s.Now().UnixMilli()
	}
	variables := o.variables(r, s.Now())
	variables.BatchRow = row.Row
	r.Once.Variables = variables
	return r, err
}

// isStranded reports whether the settings have lost the rail or the tenant that a row got with its batch. Such a row expires at once,
// because nobody has approved another place for it, and its retry takes today's route. A switch rejects such a row itself.
func (s *Service) isStranded(owner tenant.Tenant, row contract.BatchRow) bool {
	if row.Payee.FSP != "" || owner.Scheme == tenant.SchemeMojaloop {
		return false
	}
	_, isTenant := s.Tenants.Get(row.PayeeTenant)
	return !isTenant && !owner.MayRouteTo(row.PayeeTenant)
}
