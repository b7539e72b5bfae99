//go:build integration || slow

package rails

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/gsmasim"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// gsmaRail starts a simulator that draws faults. references gets the hub's reference of each wallet's payout.
func gsmaRail(t *testing.T, references *sync.Map) (*gsmasim.Provider, string) {
	provider := gsmasim.New(gsmasim.Seeded(testkit.Seed(t), map[gsmasim.Fault]int{
		gsmasim.Sync: 100, gsmasim.Broken: 80, gsmasim.AnswerLost: 80, gsmasim.NoCallback: 80, gsmasim.CallbackTwice: 80,
		gsmasim.Declined: 50, gsmasim.FailsLater: 50, gsmasim.Contradicts: 50, gsmasim.Busy: 50,
	}))
	t.Cleanup(provider.Close)
	server := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the simulator rejects a part of it
		var sent gsma.Transaction
		if json.Unmarshal(body, &sent) == nil {
			references.Store(sent.CreditParty[0].Value, sent.Requesting)
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		provider.ServeHTTP(w, r)
	}))
	return provider, fmt.Sprintf("{id: gsma, kind: gsma, url: %q, account: float}", server.URL)
}

// wage is a row of the payroll. The fourth digit of its number selects the route, and the last four select the fault.
func wage(row int) (phone string, shillings int64, payable bool) {
	endings := [][]string{
		{"0000", "0003", "0004", "0006", "0007", "0002", "1111"},
		{"0000", "0003", "0004", "0006", "0007", "0008", "0002", "0001"},
		{"0000"},
	}[row%3]
	ending := endings[row/3%len(endings)]
	return fmt.Sprintf("254%d%04d%s", row%3, row/3, ending), int64(10 + row%90), ending != "0001" && ending != "0002"
}

// PAYROLL_ROWS sets the number of rows, up to 30,000. MTN is the second rail of the other two, and its float runs out on the way.
func TestAPayrollOverThreeRailsWithFaults(t *testing.T) {
	rows := 48
	if n, err := strconv.Atoi(os.Getenv("PAYROLL_ROWS")); err == nil {
		rows = n
	}
	hubtest.Test(t, func(t *testing.T) {
		var references sync.Map
		funds := int64(100 * rows)
		mpesa, first := mpesaRail(t, funds, "")
		mtn, second := mtnRail(t, int64(4*rows), "")
		wallets, third := gsmaRail(t, &references)
		h := startKenya(t, funds, first+", "+second+", "+third,
			`, routes: [{prefix: "2540", rails: [mpesa, mtn]}, {prefix: "2541", rails: [mtn]}, {prefix: "2542", rails: [gsma, mtn]}]`)

		var file []string
		for row := range rows {
			phone, shillings, _ := wage(row)
			wallets.Open(phone, money.Amount{Currency: "KES"})
			file = append(file, fmt.Sprintf(`{"requestId":"%d","debitParty":[{"key":"msisdn","value":%q}],`+
				`"creditParty":[{"key":"msisdn","value":%q}],"amount":"%d","currency":"KES"}`, row, employer, phone, shillings))
		}
		var batch struct {
			PollingPath string
			Warnings    []string
		}
		body := "[" + strings.Join(file, ",") + "]"
		h.Ask(http.MethodPost, "/batchtransactions", body, asJSON, asGreenbank, "X-CorrelationID: wages").JSON(t, &batch)
		if len(batch.Warnings) != 1 || !strings.Contains(batch.Warnings[0], "the rail mtn") {
			t.Errorf("the warnings are %q, want one about MTN's float", batch.Warnings)
		}
		h.waitFor(rows, "/api/v1/rails", "NOT_ENOUGH_FUNDS")
		time.Sleep(time.Minute)
		mtn.TopUp(100 * funds)
		h.onRail("resume", "mtn")
		h.waitFor(rows, batch.PollingPath, `"status":"COMPLETED"`)

		received, statement := map[string]int64{}, &strings.Builder{}
		statement.WriteString("Reference,Amount\n")
		credit := func(reference any, phone string, shillings int64) {
			received[phone] += shillings
			fmt.Fprintf(statement, "%s,%d\n", reference, shillings)
		}
		for _, paid := range mpesa.Transactions() {
			credit(paid.Receipt, paid.Phone, paid.Shillings)
		}
		for _, paid := range mtn.Transactions() {
			credit(paid.ExternalID, paid.Phone, paid.Amount.Minor/100)
		}
		for phone, reference := range references.Range {
			if balance := wallets.Balance(phone.(string)); balance.IsPositive() {
				credit(reference, phone.(string), balance.Minor/100)
			}
		}
		successful := 0
		for row := range rows {
			phone, want, payable := wage(row)
			if !payable {
				want = 0
			}
			if received[phone] != want {
				t.Errorf("row %d: %s got %d, want %d", row, phone, received[phone], want)
			}
			funds, successful = funds-want, successful+int(min(want, 1))
		}
		h.expectAt(batch.PollingPath, fmt.Sprintf(`"successful":%d,`, successful))
		h.expectBooks(fmt.Sprintf("green-1 1000.00, wages %d.00", funds))
		h.ExpectReconciled("greenbank", statement.String(), "--currency", "KES")
		t.Logf("%d of %d rows were paid: %d by M-PESA and %d by MTN", successful, rows, len(mpesa.Transactions()), len(mtn.Transactions()))
	})
}

// waitFor is expectAt for as long as a payroll may take on the fake clock.
func (h *hub) waitFor(rows int, path, part string) {
	h.t.Helper()
	for range 60 + rows/2 {
		if strings.Contains(h.Ask(http.MethodGet, path, "", asGreenbank).Body, part) {
			return
		}
		time.Sleep(5 * time.Second)
	}
	h.expectAt(path, part)
}
