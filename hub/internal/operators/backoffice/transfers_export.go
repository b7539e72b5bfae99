package backoffice

import (
	"cmp"
	"context"
	"encoding/csv"
	"io"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/sheet"
)

var transferColumns = []string{
	"transactionId", "state", "startedAt", "endedAt", "amount", "currency", "tenantId", "payerPartyId", "payeeTenantId", "payeePartyId",
	"fee", "feeCurrency", "clientRefId", "clientCorrelationId", "batchId", "errorCode", "reason", "endedAs", "changedAfterEndAt", "changedAfterEndBecause",
	"payerFee", "payerFeeCurrency", "debited", "debitedCurrency", "kind", "rail", "receipt", "feeIncome", "feeIncomeCurrency",
}

func transferRow(t *ops.Transfer) []string {
	d, late := t.Details, ops.Late{}
	if t.Late != nil {
		late = *t.Late
	}
	var debited contract.Amount
	if t.State == string(contract.Committed) {
		debited = d.Debit
	}
	if t.State == string(contract.Aborted) { // the fees were planned, and never charged
		d.Payer.Fee, d.Payer.FeeCurrency, d.Payee.Fee, d.Payee.FeeCurrency = "", "", "", ""
	}
	if t.HasJournal() {
		d.Kind = string(t.Payment.Terms.KindOrDefault())
	}
	rail, receipt := railReceipt(d.Legs)
	return []string{
		t.TransactionID, t.State, timeOf(t.StartedAt), timeOf(t.EndedAt), withDecimals(t.Amount, t.Currency), t.Currency,
		t.Tenant, d.Payer.ID, t.PayeeTenant, d.Payee.ID,
		d.Payee.Fee, d.Payee.FeeCurrency, t.ClientRef, t.CorrelationID, d.BatchID, d.Code, ops.ReasonOf(t),
		late.EndedAs, timeOf(late.ChangedAt), late.Reason,
		d.Payer.Fee, d.Payer.FeeCurrency, debited.Value, debited.Currency, d.Kind, rail, receipt,
	}
}

// railReceipt returns the rail of a payment, and its provider's reference.
func railReceipt(legs []payment.Line) (rail, receipt string) {
	for _, l := range legs {
		if l.OnRail() && l.Role != payment.RoleCharge {
			return l.Rail, l.ProviderReference
		}
	}
	return "", ""
}

// exportTransfers serves GET /api/v1/transfers.csv, with the filters of the list.
func (a *transferAPI) exportTransfers(r *request) (any, error) {
	q, err := r.query(transferParameters...)
	if err != nil {
		return nil, err
	}
	f, err := a.filterOf(r.Context(), q)
	if err != nil {
		return nil, err
	}
	first, err := a.store.OwnedTransfers(r.Context(), f, ops.Page{Limit: 1000})
	if err != nil {
		return nil, err
	}
	ctx := context.WithoutCancel(r.Context()) // each page has its time; the writer notices when the caller goes
	return document{csvType, func(w io.Writer) error { return a.writeTransfers(ctx, w, f, first) }}, nil
}

// writeTransfers holds one page at a time, so a download may have any length.
func (a *transferAPI) writeTransfers(ctx context.Context, w io.Writer, f ops.TransferFilter, page ops.List[ops.Transfer]) error {
	out := csv.NewWriter(w)
	if err := out.Write(transferColumns); err != nil {
		return err
	}
	for {
		if err := addSequels(ctx, a.store, pointersTo(page.Items)...); err != nil {
			return err
		}
		for i := range page.Items {
			t := &page.Items[i]
			// The income may be negative and must stay a number, so it gets no apostrophe.
			income, currency := feeIncome(t, cmp.Or(f.Tenant, f.AnyTenant, f.PayeeTenant))
			if err := out.Write(append(a.harmless(ctx, transferColumns, transferRow(t)), income, currency)); err != nil {
				return err
			}
		}
		if out.Flush(); out.Error() != nil || page.Next == "" {
			return out.Error()
		}
		var err error
		if page, err = a.store.OwnedTransfers(ctx, f, ops.Page{Limit: 1000, After: page.Next}); err != nil {
			return err
		}
	}
}

// harmless hides secrets, and makes sure that no spreadsheet takes a cell for a formula: one that begins like a formula gets an apostrophe.
func (m maskers) harmless(ctx context.Context, columns, row []string) []string {
	masker := m.masker(ctx)
	for i := range row {
		row[i] = sheet.AsText(masker.Value(columns[i], row[i]))
	}
	return row
}

// timeOf writes a time in ms since the epoch; empty for 0.
func timeOf(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z07:00")
}
