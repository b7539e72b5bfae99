//go:build integration || slow

package rails

import (
	"encoding/csv"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
)

// exported returns the sum of a column of the export of payments in cents, and the kinds of its payments.
func (h *hub) exported(query, column string) (cents int64, kinds []string) {
	h.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(h.Ask(http.MethodGet, "/api/v1/transfers.csv?"+query, "").Body)).ReadAll()
	if err != nil {
		h.t.Fatal(err)
	}
	for _, row := range rows[1:] {
		kinds = append(kinds, row[slices.Index(rows[0], "kind")])
		if cell := row[slices.Index(rows[0], column)]; cell != "" {
			amount, err := money.ParseSigned(cell, "USD")
			if err != nil {
				h.t.Fatal(err)
			}
			cents += amount.Minor
		}
	}
	slices.Sort(kinds)
	return cents, kinds
}

func TestTheExportOfPaymentsTiesToTheJournal(t *testing.T) {
	const hooks = ", hooks: {payer: {fees: {decision: tariff}}, payee: {fees: {decision: tariff}}}"
	withHub(t, "with fees of both bearers, and returns", setup{tenant: hooks}, func(h *hub) {
		deploy(h, table(h.t, "tariff", "role", `"payer"`, "2", "2"))
		h.deposit("green-shop", "50")
		h.reverseDeposit(h.deposit("green-shop", "100"), "BACK-1", "50")
		h.reverseDeposit(h.paidOut("green-1", "10"), "BACK-2", "10")

		h.expectJournal(map[string]int{"fee-income": -5})
		income, kinds := h.exported("tenant=greenbank", "feeIncome")
		if want := []string{"incoming", "incoming", "payout", "return", "return"}; income != 5_00 || !slices.Equal(kinds, want) {
			h.t.Errorf("the export has an income of %d cents from %v", income, kinds)
		}
		for column, want := range map[string]int64{"fee": 4_00, "payerFee": 2_00} {
			if got, _ := h.exported("tenant=greenbank", column); got != want {
				h.t.Errorf("the column %s adds up to %d cents, want %d", column, got, want)
			}
		}
		if _, kinds := h.exported("tenant=bluebank", "feeIncome"); len(kinds) > 0 {
			h.t.Errorf("another tenant's export has %v", kinds)
		}
	})
}
