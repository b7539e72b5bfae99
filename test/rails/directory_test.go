//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// mapper is the adapter of a directory. An id that begins with W has a wallet on the rail acme.
type mapper struct {
	mu       sync.Mutex
	payees   map[string]string
	requests int
	delay    time.Duration
	// response replaces the valid one.
	response string
}

func (m *mapper) change(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

func (m *mapper) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Tenant        string
		Beneficiaries []struct{ Type, ID string }
	}
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil || request.Tenant != "greenbank" || r.URL.Path != "/resolutions" {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	m.mu.Lock()
	m.requests++
	var entries []string
	for _, b := range request.Beneficiaries {
		result := `"unknown":true`
		if payee := m.payees[b.ID]; payee != "" {
			result = `"payee":` + payee
		} else if number, hasWallet := strings.CutPrefix(b.ID, "W"); hasWallet {
			result = `"payee":` + walletAtAcme("2547"+number)
		}
		entries = append(entries, fmt.Sprintf(`{"type":%q,"id":%q,%s}`, b.Type, b.ID, result))
	}
	delay, response := m.delay, m.response
	m.mu.Unlock()
	select {
	case <-time.After(delay):
	case <-r.Context().Done():
	}
	switch response {
	case lost:
		panic(http.ErrAbortHandler)
	case "":
		response = `{"beneficiaries":[` + strings.Join(entries, ",") + `]}`
	}
	fmt.Fprint(w, response)
}

func walletAtAcme(phone string) string {
	return fmt.Sprintf(`{"type":"MSISDN","id":%q,"institution":"acme"}`, phone)
}

const (
	atShop     = `{"type":"MSISDN","id":"27799900002","institution":"greenbank"}`
	atBluebank = `{"type":"MSISDN","id":"` + dev.Payee + `","institution":"bluebank"}`
	// GovStack's files have no payer, and their beneficiaries' ids have the type MSISDN.
	govStackHeader = "id,request_id,payment_mode,payee_identifier_type,payee_identifier,amount,currency,note,account_number\n"
	// OpenG2P's files have the payer and the type of id that its operator has entered, and it sends no programme.
	openG2PHeader = "id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier," +
		"amount,currency,note\r\n"
)

var inProgram = []string{"X-Registering-Institution-ID: ministry", "X-Program-ID: SocialWelfare", "Type: csv"}

type welfare struct {
	*hub
	mapper *mapper
}

func withWelfare(t *testing.T, settings string, test func(w welfare)) {
	hubtest.Test(t, func(t *testing.T) {
		m := &mapper{payees: map[string]string{"0495822412": atBluebank, "0424942603": walletAtAcme(wallet), "N-1": atBluebank}}
		const directory = `, country: KE, directory: {url: %q, beneficiaryTypes: [PERSONAL_ID, National ID], ` +
			`programs: [{id: SocialWelfare, account: %q, partyIdType: MSISDN, beneficiaryTypes: [MSISDN]}]}%s`
		h := start(t, setup{tenant: fmt.Sprintf(directory, hubtest.NewServer(t, m).URL, dev.Payer, settings)})
		h.adapter.respond(`{"state":"done"}`, none)
		openCustomer(h, "greenbank", "shop", "27799900002")
		test(welfare{h, m})
	})
}

func govStackFile(ids ...string) string {
	file := []string{govStackHeader}
	for i, id := range ids {
		file = append(file, fmt.Sprintf("%d,r-%[1]d,CLOSEDLOOP,MSISDN,%s,10,USD,Welfare,00000000%[1]d\n", i, id))
	}
	return strings.Join(file, "")
}

func (w welfare) upload(key, file string, header ...string) dev.Answer {
	body := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"cycle.csv\"\r\n\r\n" + file + "\r\n--b--\r\n"
	header = append([]string{"Content-Type: multipart/form-data; boundary=b", asGreenbank, "X-CorrelationID: " + key}, header...)
	return w.Ask(http.MethodPost, "/batchtransactions", body, header...)
}

func (w welfare) batchOf(response dev.Answer) string {
	w.t.Helper()
	var created struct{ PollingPath string }
	if response.JSON(w.t, &created); response.Status != http.StatusAccepted {
		w.t.Fatalf("the batch gets %d %s", response.Status, response.Body)
	}
	return path.Base(created.PollingPath)
}

func (w welfare) expectRequests(want int) {
	w.t.Helper()
	w.mapper.change(func() {
		if w.mapper.requests != want {
			w.t.Errorf("the directory has got %d requests, want %d", w.mapper.requests, want)
		}
	})
}

func TestBatchesOfBeneficiariesArePaidThroughTheDirectory(t *testing.T) {
	withWelfare(t, "", func(w welfare) {
		file := govStackFile("0495822412", "0424942603")
		id := w.batchOf(w.upload("cycle-1", file, inProgram...))
		w.expectAt("/batch/Summary/"+id, `"status":"COMPLETED"`, `"successful":2`)
		if paid := w.awaitOrder(); paid.Party["partyIdentifier"] != wallet {
			t.Errorf("the rail has paid %+v", paid)
		}
		w.expectAt("/api/v1/transfers/"+w.find("r-1")+"/record", `"program":"SocialWelfare"`, `"beneficiary"`)

		openG2P := openG2PHeader + "0,g-1,closedloop,msisdn," + dev.Payer + ",National ID,N-1,2.5,USD,Program: Food. Cycle ID - 1\r\n"
		w.batchOf(w.upload("cycle-2", openG2P, "Type: type", "Purpose: G2P Payment"))
		const rows = `[{"requestId":"j-1","creditParty":[{"key":"msisdn","value":"0495822412"}],"amount":"1","currency":"USD"},` +
			`{"requestId":"j-2","debitParty":[{"key":"msisdn","value":"27799900002"}],"creditParty":[{"key":"msisdn","value":"W1000"}],` +
			`"amount":"1","currency":"USD"}]`
		named := w.batchOf(w.Ask(http.MethodPost, "/batchtransactions", rows, asJSON, asGreenbank, "X-CorrelationID: cycle-3", inProgram[1]))
		w.expectAt("/batch/Summary/"+named, `"status":"COMPLETED"`, `"failed":1`) // The programme does not pay for a named payer.
		w.expectBooks("green-1 976.50")

		w.mapper.change(func() { w.mapper.response = lost })
		if again := w.batchOf(w.upload("cycle-1", file, inProgram...)); again != id {
			t.Errorf("a repeat is the batch %s, want %s", again, id)
		}
		w.expectRequests(3)
	})
}

func TestNothingStartsWithoutAValidResponseOfTheDirectory(t *testing.T) {
	withWelfare(t, "", func(w welfare) {
		file := govStackFile("0495822412")
		const entry = `{"type":"MSISDN","id":"0495822412","payee":` + atBluebank + `}`
		for _, response := range []string{
			lost, "<html>", `{"beneficiaries":[]}`, `{"beneficiaries":[` + entry + `,` + entry + `]}`,
			`{"beneficiaries":[` + strings.Replace(entry, "institution", "fspId", 1) + `]}`,
		} {
			w.mapper.change(func() { w.mapper.response = response })
			expectResponse(t, response, w.upload("cycle", file, inProgram...), http.StatusServiceUnavailable, "directory gave no valid response")
		}

		w.mapper.change(func() { w.mapper.response, w.mapper.delay = "", time.Minute })
		var slow sync.WaitGroup
		for range 2 { // They would take every slot.
			slow.Go(func() {
				expectResponse(t, "a slow directory", w.upload("cycle", file, inProgram...), http.StatusServiceUnavailable, "directory")
			})
		}
		time.Sleep(time.Second)
		began := time.Now()
		other := w.Ask(http.MethodPost, "/batchtransactions", "[]", asJSON, "Platform-TenantId: bluebank", "X-CorrelationID: other")
		if other.Status != http.StatusBadRequest || time.Since(began) > time.Second {
			t.Errorf("another tenant's file gets %d after %s", other.Status, time.Since(began))
		}
		slow.Wait()

		w.mapper.change(func() {
			w.mapper.delay, w.mapper.payees["lost"] = 0, strings.Replace(atBluebank, "bluebank", "redbank", 1)
		})
		expectResponse(t, "an unknown id", w.upload("cycle", govStackFile("0495822412", "1"), inProgram...), 400,
			"line 3, payee_identifier is no beneficiary")
		expectResponse(t, "an unknown bank", w.upload("cycle", govStackFile("lost"), inProgram...), 400, "the directory's institution")
		expectResponse(t, "another bank", w.upload("cycle", file, inProgram[1], "X-PayeeDFSP-ID: acme"), 400, "that the directory has")
		expectResponse(t, "another programme", w.upload("cycle", file, "X-Program-ID: Pensions"), 400, "the programme Pensions")
		w.expectBooks("green-1 1000.00")
		w.batchOf(w.upload("cycle", file, inProgram...))
		w.expectBooks("green-1 990.00")
	})
}

func TestABatchKeepsItsPartiesWhenTheDirectoryChanges(t *testing.T) {
	withWelfare(t, "", func(w welfare) {
		// The duplicate check sees that two ids are one payee.
		w.batchOf(w.upload("cycle-1", govStackFile("0495822412"), inProgram...))
		w.expectBooks("green-1 990.00")
		held := w.upload("cycle-2", govStackFile("N-1", "0424942603"), inProgram...)
		expectText(t, held.Body, `"held":true`, `"duplicateRows":1`)
		id := w.batchOf(held)

		w.mapper.change(func() { w.mapper.payees["0424942603"], w.mapper.payees[wallet] = atShop, atShop })
		expectText(t, w.run("batch", "preview", id, "--tenant", "greenbank"), wallet, "beneficiary 0424942603, paid at acme")
		w.adapter.respond(rejected, rejected)
		w.approveAction(w.requestPayment(id), "DONE")
		w.expectAt("/batch/Summary/"+id, `"status":"COMPLETED"`, `"failed":1`)
		w.adapter.respond(`{"state":"done"}`, none)
		w.expectAt("/batch/Summary/"+w.retryWage(id), `"status":"COMPLETED"`, `"successful":1`)
		orders, _ := w.adapter.seen()
		if len(orders) != 2 || orders[1].Party["partyIdentifier"] != wallet {
			t.Errorf("the rail has got %+v", orders)
		}
		w.expectBooks("green-1 980.00")
		w.expectRequests(2)
	})
}

func TestABeneficiaryWithAnotherPayeeIsStillADuplicate(t *testing.T) {
	withWelfare(t, "", func(w welfare) {
		w.batchOf(w.upload("cycle-1", govStackFile("0495822412", "0424942603"), inProgram...))
		w.expectBooks("green-1 980.00")

		// One beneficiary takes over the other's wallet.
		w.mapper.change(func() { w.mapper.payees["0495822412"], w.mapper.payees["0424942603"] = walletAtAcme(wallet), atShop })
		held := w.upload("cycle-2", govStackFile("W1000", "0424942603", "0495822412"), inProgram...)
		expectText(t, held.Body, `"held":true`, `"duplicateRows":2`)
		w.run("batch", "approve-new-rows", w.batchOf(held), "--tenant", "greenbank", "--reason", "test")
		w.expectBooks("green-1 970.00")

		w.mapper.change(func() { w.mapper.payees["0424942603"] = walletAtAcme("254700000077") })
		otherAmount := strings.Replace(govStackFile("0424942603", "W1000"), ",10,", ",11,", 1)
		id := w.batchOf(w.upload("cycle-3", otherAmount, inProgram...))
		expectText(t, w.run("batch", "preview", id, "--tenant", "greenbank"), "paid recently with another amount")
	})
}

func TestTenThousandBeneficiariesTakeTwentyRequests(t *testing.T) {
	withWelfare(t, "", func(w welfare) {
		var ids []string
		for i := range 10_000 {
			ids = append(ids, fmt.Sprintf("W%08d", i))
		}
		w.mapper.change(func() { w.mapper.delay = time.Second })
		body := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"cycle.csv\"\r\n\r\n" + govStackFile(ids...) + "\r\n--b--\r\n"
		tomorrow := "/batchtransactions?executeAt=" + time.Now().Add(24*time.Hour).UTC().Format(time.RFC3339)
		id := w.batchOf(w.Ask(http.MethodPost, tomorrow, body, "Content-Type: multipart/form-data; boundary=b", asGreenbank,
			"X-CorrelationID: cycle", inProgram[1]))
		w.expectAt("/batch/Summary/"+id, `"total":10000`)
		w.expectRequests(20)
	})
}

func TestASinglePaymentIsResolvedOnce(t *testing.T) {
	withWelfare(t, ", hooks: {payer: {screening: {decision: screen}}}", func(w welfare) {
		deploy(w.hub, table(t, "screen", `payment.payee.partyIdentifier = "27799900002"`, "true", "false", "true"))
		const transfer = `{"payee":{"partyIdInfo":{"partyIdType":"PERSONAL_ID","partyIdentifier":"N-1"}},` +
			`"amount":{"amount":"5","currency":"USD"}}`
		const order = `{"from":{"type":"MSISDN","id":"` + dev.Payer + `"},"to":{"type":"PERSONAL_ID","id":"N-1"},"amount":"7","currency":"USD"}`
		pay := func(key string) dev.Answer {
			return w.Ask(http.MethodPost, "/v1/payments", order, asJSON, asGreenbank, "Idempotency-Key: "+key, "Prefer: wait=8")
		}
		id := w.Begin("first", transfer, inProgram[1])
		w.await(id, "COMMITTED")
		expectText(t, pay("second").Body, "COMMITTED", dev.Payee)
		expectResponse(t, "no programme", w.Post("third", transfer), 400, "payer")
		expectResponse(t, "another programme", w.Post("third", transfer, "X-Program-ID: Pensions"), 400, "the programme Pensions")

		w.mapper.change(func() { w.mapper.response = lost })
		expectResponse(t, "a repeat", w.Post("first", transfer, inProgram[1]), 200, id)
		expectText(t, pay("second").Body, "COMMITTED", dev.Payee)
		w.expectRequests(2)
		expectResponse(t, "an outage", pay("fourth"), http.StatusServiceUnavailable, "directory")

		w.mapper.change(func() { w.mapper.response, w.mapper.payees["N-1"] = "", atShop })
		expectText(t, pay("fourth").Body, "ABORTED", "SCREENING_REJECTED")
		w.expectBooks("green-1 988.00")
	})
}
