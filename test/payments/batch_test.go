package payments_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"mime/multipart"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// batchSummary is what the test reads of a batch.
type batchSummary struct {
	Status                                      string
	Total, Successful, Failed, Ongoing, InDoubt int
	SuccessfulAmount, FailedAmount              string
}

// wages makes a file in which row i pays i cents, and every fiftieth goes to nobody, with the cents that must move.
func wages(rows int) (file string, cents []int64) {
	var out strings.Builder
	out.WriteString("id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency,note\n")
	for i := 1; i <= rows; i++ {
		payee := dev.Payee
		if i%50 == 0 {
			payee = "27719999999"
		} else {
			cents = append(cents, int64(i))
		}
		fmt.Fprintf(&out, "%d,wage-%d,closedloop,msisdn,%s,msisdn,%s,%d.%02d,USD,wages\n", i, i, dev.Payer, payee, i/100, i%100)
	}
	return out.String(), cents
}

// sendBatch sends a CSV file, which must be taken, and gives the path to ask at.
func sendBatch(t *testing.T, p *dev.Process, id, file string, header ...string) string {
	t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	part, err := form.CreateFormFile("data", "wages.csv")
	if err == nil {
		_, err = part.Write([]byte(file))
	}
	if err == nil {
		err = form.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	a := p.Ask(http.MethodPost, "/batchtransactions", body.String(), append(header, "Content-Type: "+form.FormDataContentType(), "Type: csv", "Purpose: wages",
		"Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: "+id)...)
	if a.Status != http.StatusAccepted {
		t.Fatalf("the file is answered with %d %s", a.Status, a.Body)
	}
	var answer struct{ PollingPath string }
	a.JSON(t, &answer)
	return answer.PollingPath
}

// The caller of a batch hears of every fifth of it, each once or more, and of the end with what it came to.
func TestTheCallerOfABatchIsCalledBack(t *testing.T) {
	hubtest.Test(t, testTheCallerOfABatchIsCalledBack)
}

func testTheCallerOfABatchIsCalledBack(t *testing.T) {
	type news struct {
		EventID, ClientCorrelationID string
		Percentage                   int
		batchSummary
	}
	heard := make(chan news, 64)
	hook := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var n news
		if err := json.NewDecoder(r.Body).Decode(&n); err != nil || r.Header.Get("X-SIGNATURE") == "" || r.Header.Get("X-Event-ID") != n.EventID {
			t.Errorf("%v %v", r.Header, err)
		}
		heard <- n
	}))
	defer hook.Close()
	p := dev.Start(t, "")
	file, _ := wages(120)
	sendBatch(t, p, "wages-june", file, "X-CallbackURL: "+hook.URL+"/wages")
	marks := map[int]news{}
	for deadline := time.After(2 * time.Minute); len(marks) < 5; {
		select {
		case n := <-heard:
			marks[n.Percentage] = n
		case <-deadline:
			t.Fatalf("heard %v", marks)
		}
	}
	if end := marks[100]; end.ClientCorrelationID != "wages-june" || end.batchSummary != (batchSummary{"COMPLETED", 120, 118, 2, 0, 0, "71.10", "1.50"}) {
		t.Errorf("%+v", end)
	}
}
