//go:build integration || slow

package scenarios_test

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const (
	holdingTenants = "[{id: greenbank, defaultPayee: bluebank}, bluebank]"
	asPayerBank    = "Platform-TenantId: " + dev.PayerBank
)

// payroll is a file with a row for each amount.
func payroll(cents ...int) string {
	var file strings.Builder
	file.WriteString("request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n")
	for i, c := range cents {
		fmt.Fprintf(&file, "r%d,msisdn,%s,msisdn,%s,%d.%02d,USD\n", i, dev.Payer, dev.Payee, c/100, c%100)
	}
	return file.String()
}

func upload(p *dev.Process, key, file string, header ...string) dev.Answer {
	form := "--b\r\nContent-Disposition: form-data; name=data\r\n\r\n" + file + "\r\n--b--\r\n"
	header = append(header, "Content-Type: multipart/form-data; boundary=b", "Purpose: wages", asPayerBank, "X-CorrelationID: "+key)
	return p.Ask(http.MethodPost, "/batchtransactions", form, header...)
}

// sendBatch uploads a file that must be accepted, and returns the id of its batch.
func sendBatch(t *testing.T, p *dev.Process, key, file string) (id string) {
	t.Helper()
	a := upload(p, key, file)
	if a.Status != http.StatusAccepted {
		t.Fatalf("the upload gives %d %s", a.Status, a.Body)
	}
	var accepted struct{ PollingPath string }
	a.JSON(t, &accepted)
	return path.Base(accepted.PollingPath)
}

func summaryOf(p *dev.Process, id string) dev.Answer {
	return p.Ask(http.MethodGet, "/batch/Summary/"+id, "", asPayerBank)
}

// expectBatch waits until a batch is not in progress, and checks parts of its summary.
func expectBatch(t *testing.T, p *dev.Process, id string, parts ...string) {
	t.Helper()
	var summary dev.Answer
	testkit.Eventually(t, "the batch is not in progress", func() bool {
		summary = summaryOf(p, id)
		return !strings.Contains(summary.Body, "IN_PROGRESS")
	})
	for _, part := range parts {
		if summary.Status != http.StatusOK || !strings.Contains(summary.Body, part) {
			t.Fatalf("the summary lacks %s: %d %s", part, summary.Status, summary.Body)
		}
	}
}

func dial(t *testing.T, p *dev.Process) *sdk.Client {
	t.Helper()
	client, err := hubtest.Dial(p.Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// submit stores a batch without package payroll, and so records no use of its key.
func submit(t *testing.T, engine batch.Engine, order contract.BatchOrder, rows *batch.Rows) {
	t.Helper()
	s := batch.Submission{Tenant: dev.PayerBank, Order: order, Rows: rows, Hash: batch.RequestHash(order)}
	if _, err := batch.Submit(t.Context(), engine, s); err != nil {
		t.Fatal(err)
	}
}

// rowsOnly is an engine that stores only a batch and its rows. It drops the claims and the search for the payers.
type rowsOnly struct{ *sdk.Client }

func (e rowsOnly) CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if once.ProcessID != flows.Batch && once.ProcessID != flows.BatchPart {
		return sdk.Instance{}, true, nil
	}
	return e.Client.CreateOnce(ctx, once)
}

func (rowsOnly) AppendJournal(context.Context, sdk.Append) (variables []byte, appended bool, err error) {
	return nil, true, nil
}

// storeAsFormat3 stores payroll(1, 2) for bluebank's customer as data format 3 did: without a claim and a checksum.
func storeAsFormat3(t *testing.T, p *dev.Process, key string) (id string) {
	client := dial(t, p)
	defer client.Close()
	var rows batch.Rows
	for i := range 2 {
		rows.Add(contract.BatchRow{
			RequestID: fmt.Sprint("r", i), PayeeTenant: "bluebank", Amount: contract.Amount{Value: fmt.Sprint("0.0", i+1), Currency: "USD"},
			Payer: contract.Party{Type: "MSISDN", ID: dev.Payer}, Payee: contract.Party{Type: "MSISDN", ID: dev.Payee},
		})
	}
	order := contract.BatchOrder{
		ID: batch.ID(dev.PayerBank, key), CorrelationID: key, Purpose: "wages", File: rows.Hash(), TakenAt: time.Now().UnixMilli(),
	}
	submit(t, rowsOnly{client}, order, &rows)
	testkit.Eventually(t, "it is listed", func() bool { return p.Ask(http.MethodGet, "/api/v1/batches/"+order.ID, "").Status == 200 })
	return order.ID
}

func TestABatchOfAnEarlierRelease(t *testing.T) {
	const rerouted = "[{id: greenbank, defaultPayee: redbank}, bluebank, redbank]"
	t.Run("is repeated after a change of routes", func(t *testing.T) {
		hubtest.Test(t, func(t *testing.T) {
			p := dev.Start(t, "", "--hub.tenants", rerouted)
			storeAsFormat3(t, p, "wages")
			for _, c := range []struct {
				file, payee string
				want        int
			}{
				{payroll(1, 2), "", http.StatusAccepted},
				{payroll(1, 2), "redbank", http.StatusConflict},
				{payroll(1, 3), "", http.StatusConflict},
			} {
				if a := upload(p, "wages", c.file, "X-PayeeDFSP-ID: "+c.payee); a.Status != c.want {
					t.Errorf("%+v: %d %s", c, a.Status, a.Body)
				}
			}
		})
	})
	t.Run("is compared by row", func(t *testing.T) {
		hubtest.Test(t, func(t *testing.T) {
			p := dev.Start(t, "", "--hub.tenants", holdingTenants)
			first := storeAsFormat3(t, p, "wages")
			corrected := sendBatch(t, p, "corrected", payroll(1, 4))
			expectBatch(t, p, corrected, "HELD", `"duplicateRows":1,`, first)
			if code, out, errs := p.Command("batch", "approve-new-rows", corrected, "--tenant", dev.PayerBank); code != 0 {
				t.Fatal(out, errs)
			}
			expectBatch(t, p, corrected, `"successful":1,`, `"skipped":1,`)
		})
	})
}

// storeUnderFirstID submits another batch's rows as an earlier release did, which recorded no use of their key.
func storeUnderFirstID(t *testing.T, p *dev.Process, key, rowsOf string) (id string) {
	t.Helper()
	client := dial(t, p)
	defer client.Close()
	var stored []contract.BatchRow
	order, _, err := batch.Submitted(t.Context(), client, dev.PayerBank, rowsOf)
	if err == nil {
		stored, err = batch.ReadRows(t.Context(), client, dev.PayerBank, order)
	}
	if err != nil {
		t.Fatal(err)
	}
	var rows batch.Rows
	for _, row := range stored {
		rows.Add(row)
	}
	order.ID, order.CorrelationID = batch.ID(dev.PayerBank, key), key
	submit(t, client, order, &rows)
	if err := batch.Decide(t.Context(), client, dev.PayerBank, order.ID, batch.Decision{Approved: true}); err != nil {
		t.Fatal(err)
	}
	return order.ID
}

func TestAReusedBatchKeyOfAnEarlierRelease(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		briefRetention := []string{"--engine.idempotency.retention", "1m", "--hub.tenants", holdingTenants}
		p := dev.Start(t, "", briefRetention...)
		firstID := storeUnderFirstID(t, p, "wages", sendBatch(t, p, "model", payroll(100)))
		time.Sleep(90 * time.Second)
		if a := summaryOf(p, firstID); a.Status != http.StatusNotFound {
			t.Fatalf("the engine still has the batch: %d %s", a.Status, a.Body)
		}
		second := sendBatch(t, p, "wages", payroll(100))
		expectBatch(t, p, second, "HELD", `"possibleDuplicateOf":"`+firstID)

		storeIsDown := []string{"--operations.store", "postgres://payhub@" + hubtest.FreeAddress(t) + "/payhub"}
		p = p.Again(syscall.SIGTERM, slices.Concat(briefRetention, storeIsDown)...)
		if repeated := sendBatch(t, p, "wages", payroll(100)); repeated != second || second == firstID {
			t.Errorf("the key named %s, %s, and without the store %s", firstID, second, repeated)
		}
		if got, want := p.Money(), "green 998.00 (held 0.00), blue 2.00"; got != want {
			t.Errorf("the books have %s, want %s", got, want)
		}
		p.CheckBooks()
	})
}
