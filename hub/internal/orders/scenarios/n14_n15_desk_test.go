//go:build integration || slow

package scenarios_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// item is a message as the desk shows it.
type item struct {
	Key     string
	Outcome string
	Open    bool
	Status  contract.InboundStatus
	Matches []struct {
		Transfer struct{ TransactionID, Amount, State string }
		Because  []string
	}
}

// listed waits until the desk's list of what is open has a message, and gives it with its details.
func (s *site) listed(key string) item {
	s.t.Helper()
	s.eventually("the desk has it", func() (string, bool) {
		body := s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body
		return body, strings.Contains(body, key)
	})
	var i item
	s.Ask(http.MethodGet, "/api/v1/inbox/"+key, "").JSON(s.t, &i)
	return i
}

// An authorisation comes when its batch has given up waiting for it: the flow has ended, and a person sees it.
func TestN14_AnswerToAFinishedBatch(t *testing.T) { hubtest.Test(t, testN14_AnswerToAFinishedBatch) }

func testN14_AnswerToAFinishedBatch(t *testing.T) {
	s := one(t)
	p := s.pay("PT1S", "release")
	p.ends()
	m := p.callback("AUTHORISED")
	m.Name, m.Channel, m.ID = "authorizationResponse", contract.ChannelAMS, "authorisation of "+p.id
	late := s.becomes(s.deliver(m).Instance, contract.InboxLate)
	if i := s.listed(late.Key); i.Status.Instance != p.key || !i.Open {
		t.Errorf("%+v", i)
	}
	s.decide(late.Key, "dismiss", `{"reason":"the batch was sent again"}`)
	s.eventually("the desk is empty", func() (string, bool) {
		body := s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body
		return body, !strings.Contains(body, late.Key)
	})
	var i item
	s.Ask(http.MethodGet, "/api/v1/inbox/"+late.Key, "").JSON(t, &i)
	last := i.Status.Steps[len(i.Status.Steps)-1]
	if i.Open || i.Status.Resolved.IsZero() || last.By != "grace" || last.Note != "the batch was sent again" {
		t.Errorf("%+v", i)
	}
	s.money(untouched)
}

// N14 with a batch that pays over a scheme: the answers to its rows' quotes come when it has ended without them. They are late,
// are listed with their payments, need no operator, and set nothing going again.
func TestN14_AnswerToAFinishedBatchOnMojaloop(t *testing.T) {
	hubtest.Test(t, testN14_AnswerToAFinishedBatchOnMojaloop)
}

func testN14_AnswerToAFinishedBatchOnMojaloop(t *testing.T) {
	blue, green, scheme := onSchemeWith(t, map[string]string{"quoteTimeout": "1s"})
	var kept sync.Map // by path: one answer for each row
	intercept(t, scheme, dev.PayerBank, func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "/quotes/") {
			green.fromScheme(w, r)
		} else if body, err := io.ReadAll(r.Body); err == nil {
			later := httptest.NewRequest(r.Method, r.URL.Path, bytes.NewReader(body))
			later.Header = r.Header.Clone()
			kept.Store(r.URL.Path, later)
		}
	})
	batch := green.sendBatch("10.50", "4.00")
	summary := func() string { return green.Ask(http.MethodGet, batch, "", "Platform-TenantId: "+dev.PayerBank).Body }
	green.eventually("the batch has ended", func() (string, bool) {
		body := summary()
		return body, strings.Contains(body, `"COMPLETED"`) && strings.Contains(body, `"failed":2`)
	})
	ended := summary()
	green.eventually("both answers are late, and closed", func() (string, bool) {
		kept.Range(func(path, later any) bool {
			kept.Delete(path)
			green.fromScheme(httptest.NewRecorder(), later.(*http.Request))
			return true
		})
		var desk struct{ Items []item }
		a := green.Ask(http.MethodGet, "/api/v1/inbox?outcome=late", "")
		a.JSON(t, &desk)
		payments := map[int64]bool{}
		for _, i := range desk.Items {
			if !i.Open {
				payments[i.Status.Instance] = true
			}
		}
		return a.Body, len(payments) == 2 && !payments[0]
	})
	if now := summary(); now != ended {
		t.Errorf("the batch had ended as %s and is %s", ended, now)
	}
	if sent := scheme.Transfers(); len(sent) != 0 {
		t.Errorf("the scheme got %+v", sent)
	}
	blue.money(untouched)
	green.money(untouched)
}

// sendBatch has a site take a file with a row for each amount, and gives the path to ask at.
func (s *site) sendBatch(amounts ...string) string {
	s.t.Helper()
	file := "id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency,note\n"
	for i, amount := range amounts {
		file += fmt.Sprintf("%d,wage-%d,mojaloop,msisdn,%s,msisdn,%s,%s,USD,wages\n", i, i, dev.Payer, dev.Payee, amount)
	}
	form := "--end\r\nContent-Disposition: form-data; name=\"data\"; filename=\"wages.csv\"\r\n\r\n" + file + "\r\n--end--\r\n"
	a := s.Ask(http.MethodPost, "/batchtransactions", form, "Content-Type: multipart/form-data; boundary=end", "Type: csv", "Purpose: wages",
		"Platform-TenantId: "+dev.PayerBank, "X-CorrelationID: wages")
	if a.Status != http.StatusAccepted {
		s.t.Fatalf("the file is answered with %d %s", a.Status, a.Body)
	}
	var taken struct{ PollingPath string }
	a.JSON(s.t, &taken)
	return taken.PollingPath
}

// A provider tells of money for an account that nobody had validated: an unallocated receipt, kept, with the payments that it may
// be about, until a person has found its place.
func TestN15_UnknownCorrelationInANotification(t *testing.T) {
	hubtest.Test(t, testN15_UnknownCorrelationInANotification)
}

func testN15_UnknownCorrelationInANotification(t *testing.T) {
	s := one(t)
	p := s.pay("PT10M", "release").credited() // the payment that it is about, as a person will find
	id := s.Begin("caller-1", dev.TransferBody("10.50", "USD"))
	s.eventually("a transfer is in the list", func() (string, bool) {
		body := s.Ask(http.MethodGet, "/api/v1/transfers", "").Body
		return body, strings.Contains(body, id)
	})
	m := p.callback("COMMITTED")
	m.Channel, m.Source, m.Aliases, m.PatienceSeconds = contract.ChannelMPESA, "mpesa", nil, 1
	m.ID, m.Key = "confirmation OEI2AK4Q16", "OEI2AK4Q16"
	m.Variables = json.RawMessage(`{"state":"COMMITTED","receipt":"OEI2AK4Q16"}`)
	orphan := s.becomes(s.deliver(m).Instance, contract.InboxOrphaned)
	i := s.listed(orphan.Key)
	found := slices.IndexFunc(i.Matches, func(m struct {
		Transfer struct{ TransactionID, Amount, State string }
		Because  []string
	},
	) bool {
		return m.Transfer.TransactionID == id
	})
	if found < 0 || !slices.Contains(i.Matches[found].Because, "amount") || !slices.Contains(i.Matches[found].Because, "payer") {
		t.Errorf("suggested: %+v", i.Matches)
	}
	if metrics := s.Manage("/metrics").Body; !strings.Contains(metrics, "payhub_inbox_orphans 1") ||
		!strings.Contains(metrics, `payhub_inbox_outcomes_total{channel="mpesa",outcome="orphaned"} 1`) {
		t.Error("the orphan is not counted")
	}
	// A wrong target changes nothing but what is written down; compensation is not possible for what belongs to no payment.
	if got := s.decide(orphan.Key, "attach", `{"reason":"perhaps","target":"`+id+`"}`); got.Next != contract.InboxDesk {
		t.Errorf("%+v", got)
	}
	if got := s.decide(orphan.Key, "compensate", `{"reason":"perhaps"}`); got.Next != contract.InboxDesk {
		t.Errorf("%+v", got)
	}
	got := s.decide(orphan.Key, "attach", `{"reason":"the receipt names it","target":"`+p.id+`"}`)
	if got.Outcome != contract.InboxCorrelated || got.Instance != p.key || len(got.Steps) < 4 {
		t.Errorf("%+v", got)
	}
	p.ends()
	s.money("green 979.00 (held 0.00), blue 21.00")
}
