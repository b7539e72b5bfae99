package backoffice

import (
	"context"
	"maps"
	"slices"

	"github.com/payhub/payhub/internal/phee/imported"
)

// ImportedPart is the response of POST /api/v1/imports/{tenant}.
type ImportedPart struct {
	Changes    []imported.Change `json:"changes,omitempty"`
	Duplicates []DuplicateImport `json:"duplicates,omitempty"`
	// Unchecked is true if the operations store has failed, so the duplicates are unknown.
	Unchecked bool `json:"unchecked,omitempty"`
}

// DuplicateImport is an imported row whose request id payhub has used for a payment of its own.
type DuplicateImport struct {
	TransactionID string `json:"transactionId"`
	RequestID     string `json:"clientCorrelationId"`
	PaymentID     string `json:"paymentId"`
	PaymentState  string `json:"paymentState"`
}

// reportImport runs after the rows are stored, when no further payment can take their request ids.
func (a *API) reportImport(ctx context.Context, tenant string, rows []imported.Row, changes []imported.Change) ImportedPart {
	ids := map[string][]string{}
	for _, r := range rows {
		ids[r.RequestID] = append(ids[r.RequestID], r.TransactionID)
	}
	delete(ids, "")
	own, err := a.store.TransfersUnderKeys(ctx, tenant, slices.Collect(maps.Keys(ids)))
	if err != nil {
		a.log.ErrorContext(ctx, "imported request ids are not compared with the hub's payments", "tenant", tenant, "error", err)
	}
	report := ImportedPart{Changes: changes, Unchecked: err != nil}
	for _, t := range own {
		for _, id := range ids[t.CorrelationID] {
			report.Duplicates = append(report.Duplicates, DuplicateImport{id, t.CorrelationID, t.TransactionID, t.State})
		}
	}
	return report
}
