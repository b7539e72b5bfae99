package api

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// BatchPayment makes the payment of a row, as POST /channel/transfer would make it. It implements [batch.Payments].
func (a *API) BatchPayment(tenantID string, order contract.BatchOrder, row contract.BatchRow) (sdk.Once, error) {
	r, err := rowPayment(a, tenantID, order, row)
	return r.Unprepared(), err
}

// RowStarter starts the payments of a batch's rows on the engine of an API. It implements [batch.Payments] and [batch.Starter].
type RowStarter struct{ *API }

// StartRow implements [batch.Starter].
func (s RowStarter) StartRow(ctx context.Context, tenantID string, order contract.BatchOrder, row contract.BatchRow) error {
	r, err := rowPayment(s.API, tenantID, order, row)
	if err != nil {
		return err
	}
	_, err = intake.StartOn(ctx, s.engine, r)
	if errors.Is(err, sdk.ErrKeyReused) { // only this row has its key, so a recovery has recorded that it was stopped
		return nil
	}
	return err
}

func rowPayment(a *API, tenantID string, order contract.BatchOrder, row contract.BatchRow) (intake.Request, error) {
	caller, known := a.tenants.Get(tenantID)
	if !known {
		return intake.Request{}, errors.New("tenant " + tenantID + " is not configured at this hub any more")
	}
	request := TransferRequest{
		ClientRefID: row.RequestID, Payer: PartyRef{row.Payer}, Payee: PartyRef{row.Payee}, Amount: row.Amount, Note: row.Note,
		TransactionType: TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "BUSINESS"},
	}
	body, err := request.channel()
	if err != nil {
		return intake.Request{}, err
	}
	key := batch.PaymentKey(tenantID, order.ID, row.Row)
	instruction := rowInstruction(order, row)
	instruction.RetryOf = batch.EarlierAttempts(tenantID, order, row.Row)
	superseded := row.SupersededBy != ""
	if superseded && !slices.Contains(instruction.RetryOf, row.SupersededBy) {
		instruction.RetryOf = append(instruction.RetryOf, row.SupersededBy)
	}
	s := a.starting(posted{
		caller: caller, callerID: row.RequestID, body: body, batch: order.ID, institution: order.Institution, program: order.Program,
		createdBy: order.CreatedBy, instruction: instruction,
	}, key.Key)
	s.describe(request)
	s.BatchRow, s.PayeeTenant, s.DestinationFSP = row.Row, row.PayeeTenant, row.PayeeTenant
	s.PartyIDType, s.PartyID = row.Payee.Type, row.Payee.ID
	if superseded {
		reason := "an earlier attempt at the row has succeeded late"
		s.Rejection = contract.Result{Outcome: contract.Rejected, Source: contract.SourceHook, Code: payment.CodeCancelled, Reason: reason}
	}
	// The rows never change, so their name is hash enough; the variables may look different in the next version.
	hash, err := hex.DecodeString(order.File)
	once := sdk.Once{OnceKey: key, BodyHash: hash, ProcessID: caller.Flow, Variables: s}
	if row.Payee.FSP == "" && !caller.MayRouteTo(row.PayeeTenant) {
		return intake.Request{Once: once, Terms: s.terms(), Legacy: &intake.Legacy{}, NamesDFSP: row.NamesDefault, Superseded: superseded}, err
	}
	route, routed := caller.RouteFor(row.Payee, row.Amount.Currency)
	if !routed || row.Payee.FSP != "" {
		route = tenant.Route{Rails: []string{row.PayeeTenant}}
	}
	once.ProcessID, _ = caller.FlowFor(tenant.PurposePayout)
	return intake.Request{Once: once, Terms: s.payoutTerms(route)}, err
}

func rowInstruction(order contract.BatchOrder, row contract.BatchRow) payment.Instruction {
	return payment.Instruction{
		From: payment.Profile{Name: row.PayerName}, To: payment.Profile{Name: row.PayeeName, BankCode: row.BankCode},
		Description: row.Note, Purpose: order.Purpose, BatchID: order.ID,
	}
}
