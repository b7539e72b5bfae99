//go:build integration || slow

package simhub

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

func TestAPaymentFromOneDFSPToAnother(t *testing.T) {
	w := newWorld(t, Options{})
	id := w.pay("10.5")
	w.settle()
	if p := w.payment(id); p.State != PaymentCommitted {
		t.Fatalf("%+v\n%s", p, w.dump())
	}
	w.wantBooks(98950, 0, 1050, 1050)
	tr, _ := w.Transfer(id)
	if tr.State != fspiop.StateCommitted || tr.Fulfilment == "" || tr.Amount.Amount != "10.5" {
		t.Errorf("%+v", tr)
	}
}

func TestAPayeeThatReservesIsToldTheEnd(t *testing.T) {
	b := blue()
	b.Reserve, b.Fee = true, "0.50"
	w := newWorld(t, Options{}, green(), b)
	id := w.pay("10.5")
	w.settle()
	if p := w.payment(id); p.State != PaymentCommitted {
		t.Fatalf("%+v\n%s", p, w.dump())
	}
	w.wantBooks(98950, 0, 1000, 1050)
	if w.saw("delivered", "switch>bluepeer", "PATCH") != 1 {
		t.Error(w.dump())
	}
}

func TestPaymentsThatFailMoveNoMoney(t *testing.T) {
	for name, c := range map[string]struct {
		order PaymentOrder
		code  string
	}{
		"nobody knows the payee": {PaymentOrder{Payee: party("MSISDN", "1", ""), Amount: fspiop.Money{Currency: "USD", Amount: "1"}}, fspiop.CodePartyNotFound},
		"another currency":       {PaymentOrder{Payee: party("MSISDN", "27713803912", ""), Amount: fspiop.Money{Currency: "EUR", Amount: "1"}}, fspiop.CodePayeeCurrencyUnsupported},
		"too little money":       {PaymentOrder{Payee: party("MSISDN", "27713803912", ""), Amount: fspiop.Money{Currency: "USD", Amount: "5000"}}, fspiop.CodePayerError},
	} {
		w := newWorld(t, Options{})
		c.order.Payer = party("MSISDN", "27710101999", "")
		p, err := w.Pay("greenpeer", c.order)
		if err != nil {
			t.Fatal(err)
		}
		w.settle()
		if p = w.payment(p.TransferID); p.State != PaymentFailed || p.Error.ErrorCode != c.code {
			t.Errorf("%s: %+v", name, p)
		}
		w.wantBooks(100000, 0, 0, 0)
	}
}

func TestNobodyOwesMoreThanItMay(t *testing.T) {
	w := newWorld(t, Options{})
	w.SetNetDebitCap("greenpeer", usd(1500))
	first, second, third := w.pay("10"), w.pay("10"), w.pay("5")
	w.settle()
	for id, state := range map[string]string{first: PaymentCommitted, second: PaymentFailed, third: PaymentCommitted} {
		if p := w.payment(id); p.State != state || state == PaymentFailed && p.Error.ErrorCode != fspiop.CodePayerLimit {
			t.Errorf("%+v", p)
		}
	}
	w.wantBooks(98500, 0, 1500, 1500)
}

func TestWhatBecameOfATransaction(t *testing.T) {
	w := newWorld(t, Options{})
	id := w.pay("10")
	w.settle()
	for path, answer := range map[string]string{
		"/transactions/" + id: "/transactions/" + id + "  ", "/transactions/00000000-0000-4000-8000-000000000000": "/transactions/00000000-0000-4000-8000-000000000000/error",
		"/transactionRequests/" + id: "/transactionRequests/" + id + "/error",
	} {
		if problem := w.Receive(w.by("greenpeer", http.MethodGet, path, "bluepeer", nil)); problem != nil {
			t.Fatal(problem)
		}
		w.settle()
		if w.saw("delivered", "bluepeer>greenpeer", "PUT "+answer) != 1 {
			t.Errorf("%s\n%s", path, w.dump())
		}
	}
}

func TestAPayeeThatRefuses(t *testing.T) {
	for _, c := range []struct {
		rejection Rejection
		hub       string
	}{
		{Rejection{Resource: "parties", Code: "3204"}, ""},
		{Rejection{Resource: "parties", PartyIdentifier: "27713803912", Code: "5400"}, ""},
		{Rejection{Resource: "quotes", Amount: "10", Code: "5101"}, ""},
		{Rejection{Resource: "transfers", Amount: "10", Code: "5105"}, fspiop.StateAborted},
	} {
		b := blue()
		b.Rejects = []Rejection{{Resource: "transfers", Amount: "11", Code: "5200"}, c.rejection}
		w := newWorld(t, Options{}, green(), b)
		id := w.pay("10")
		w.settle()
		p := w.payment(id)
		if tr, _ := w.Transfer(id); p.State != PaymentFailed || p.Error.ErrorCode != c.rejection.Code || tr.State != c.hub {
			t.Errorf("%+v: %+v %+v", c.rejection, p, tr)
		}
		w.wantBooks(100000, 0, 0, 0)
	}
	b := blue()
	b.Rejects = []Rejection{{Resource: "accounts", Code: "1"}}
	hub, err := New(Options{Unsigned: true})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := hub.AddPeer(b); err == nil {
		t.Error("a rejection that is none")
	}
}

func TestAPartyWithASubIdAndBlanks(t *testing.T) {
	w := newWorld(t, Options{})
	p, err := w.Pay("greenpeer", PaymentOrder{
		Payer: party("MSISDN", "27710101999", ""), Payee: party("BUSINESS", "shop", "till 1"), Amount: fspiop.Money{Currency: "USD", Amount: "1"},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.settle()
	if p = w.payment(p.TransferID); p.State != PaymentCommitted || w.balance("bluepeer", "shop").Balance != usd(100) {
		t.Errorf("%+v\n%s", p, w.dump())
	}
}

func TestARequestToPay(t *testing.T) {
	w := newWorld(t, Options{})
	order := RequestOrder{Payee: party("MSISDN", "27713803912", ""), Payer: party("MSISDN", "27710101999", ""), Amount: fspiop.Money{Currency: "USD", Amount: "7"}}
	r, err := w.RequestPayment("bluepeer", order)
	if err != nil {
		t.Fatal(err)
	}
	w.settle()
	r, _ = w.Request("bluepeer", r.ID)
	if p := w.payment(r.TransactionID); r.State != fspiop.StateReceived || p.State != PaymentCommitted || p.RequestID != r.ID {
		t.Fatalf("%+v %+v\n%s", r, p, w.dump())
	}
	w.wantBooks(99300, 0, 700, 700)

	unwilling := green()
	unwilling.RejectRequests = true
	w = newWorld(t, Options{}, unwilling, blue())
	r, err = w.RequestPayment("bluepeer", order)
	if err != nil {
		t.Fatal(err)
	}
	w.settle()
	if r, _ = w.Request("bluepeer", r.ID); r.State != fspiop.StateRejected || r.Error.ErrorCode != fspiop.CodePayerRejectedRequest {
		t.Errorf("%+v", r)
	}
}

// transferOf is the POST /transfers of a payment that was held back.
func (w *world) transferOf(t *testing.T) (fspiop.TransfersPost, Message) {
	t.Helper()
	if _, err := w.Faults().Add(Fault{Kind: Lost, Method: "POST", Resource: "transfers", Count: 1}); err != nil {
		t.Fatal(err)
	}
	id := w.pay("10")
	w.until(time.Second)
	p := w.payment(id)
	body := fspiop.TransfersPost{
		TransferID: id, PayeeFSP: "bluepeer", PayerFSP: "greenpeer", Amount: p.terms.TransferAmount, ILPPacket: p.terms.ILPPacket,
		Condition: p.terms.Condition, Expiration: fspiop.FormatDateTime(start.Add(20*time.Second + 60*time.Millisecond)),
	}
	return body, w.by("greenpeer", http.MethodPost, "/transfers", "bluepeer", body)
}

func TestWhatASwitchRefusesAtOnce(t *testing.T) {
	w := newWorld(t, Options{})
	body, good := w.transferOf(t)
	unsigned := good.copied()
	unsigned.Header.Del(fspiop.HeaderSignature)
	changed := good.copied()
	changed.Body = []byte(strings.Replace(string(good.Body), `"10"`, `"1"`, 1))
	stranger := good.copied()
	stranger.Header.Set(fspiop.HeaderSource, "stranger")
	empty := body
	empty.Condition = ""
	for name, c := range map[string]struct {
		m    Message
		code string
	}{
		"unsigned":         {unsigned, fspiop.CodeInvalidSignature},
		"changed":          {changed, fspiop.CodeInvalidSignature},
		"a stranger":       {stranger, fspiop.CodePayerFSPNotFound},
		"another's money":  {w.by("bluepeer", http.MethodPost, "/transfers", "greenpeer", body), fspiop.CodeValidation},
		"no condition":     {w.by("greenpeer", http.MethodPost, "/transfers", "bluepeer", empty), fspiop.CodeValidation},
		"no such resource": {Message{Method: "GET", Path: "/nothing"}, fspiop.CodeUnknownURI},
		"no such method":   {Message{Method: "DELETE", Path: "/transfers/1"}, fspiop.CodeClientError},
		"no party":         {w.by("greenpeer", http.MethodGet, "/parties/MSISDN", "", nil), fspiop.CodeUnknownURI},
		"no type of party": {w.by("greenpeer", http.MethodGet, "/parties/PHONE/1", "", nil), fspiop.CodeValidation},
		"a state that a payee cannot say": {w.by("bluepeer", http.MethodPut, "/transfers/"+body.TransferID, "greenpeer",
			fspiop.TransfersPut{TransferState: fspiop.StateAborted}), fspiop.CodeValidation},
		"another's answer": {w.by("greenpeer", http.MethodPut, "/transfers/"+body.TransferID, "bluepeer",
			fspiop.TransfersPut{TransferState: fspiop.StateCommitted}), fspiop.CodeValidation},
	} {
		if problem := w.Receive(c.m); problem == nil || problem.Code != c.code {
			t.Errorf("%s: %v, want %s", name, problem, c.code)
		}
	}
}

func TestTheSameTransferTwice(t *testing.T) {
	w := newWorld(t, Options{})
	body, again := w.transferOf(t)
	if problem := w.Receive(again); problem != nil { // still under way: nothing
		t.Fatal(problem)
	}
	other := body
	other.Amount.Amount = "11"
	if problem := w.Receive(w.by("greenpeer", http.MethodPost, "/transfers", "bluepeer", other)); problem != nil {
		t.Fatal(problem)
	}
	w.until(2 * time.Second)
	if w.saw("delivered", "switch>greenpeer", "/transfers/"+body.TransferID+"/error") != 1 || len(w.Transfers()) != 1 {
		t.Error(w.dump())
	}
	w.settle()
	if tr, _ := w.Transfer(body.TransferID); tr.State != fspiop.StateAborted || !tr.TimedOut || tr.Error.ErrorCode != fspiop.CodeTransferExpired {
		t.Errorf("a transfer that never came to its payee: %+v", tr)
	}
	before := w.saw("switch>greenpeer", "delivered", "/error")
	if problem := w.Receive(again); problem != nil { // ended: the end again
		t.Fatal(problem)
	}
	w.settle()
	if w.saw("switch>greenpeer", "delivered", "/error") != before+1 {
		t.Error("the end was not told again")
	}
	w.wantBooks(100000, 0, 0, 0)
}

func TestTheEndOfATransferIsAskedFor(t *testing.T) {
	w := newWorld(t, Options{})
	if _, err := w.Faults().Add(Fault{Kind: Lost, Method: "PUT", Resource: "transfers", To: "greenpeer", Count: 1}); err != nil {
		t.Fatal(err)
	}
	id := w.pay("10")
	w.settle()
	if p := w.payment(id); p.State != PaymentCommitted || p.Asked != 1 {
		t.Fatalf("%+v\n%s", p, w.dump())
	}
	w.wantBooks(99000, 0, 1000, 1000)
	for who, path := range map[string]string{"bluepeer": "/transfers/" + id, "switch": "/transfers/" + id, "greenpeer": "/transfers/00000000-0000-4000-8000-000000000000"} {
		if problem := w.Receive(w.by(who, http.MethodGet, path, "", nil)); problem != nil {
			t.Fatal(problem)
		}
	}
	w.settle()
	if w.saw("delivered", "switch>bluepeer", "PUT /transfers/"+id) != 1 || w.saw("switch>greenpeer", "/transfers/00000000-0000-4000-8000-000000000000/error") == 0 {
		t.Error(w.dump())
	}
}

func TestTheOracle(t *testing.T) {
	w := newWorld(t, Options{})
	path := "/participants/MSISDN/111"
	send := func(m Message, code string) {
		t.Helper()
		if problem := w.Receive(m); (problem == nil) != (code == "") || problem != nil && problem.Code != code {
			t.Errorf("%s %s: %v, want %q", m.Method, m.Path, problem, code)
		}
		w.settle()
	}
	answers := func(suffix string) int { return w.saw("delivered", "switch>greenpeer", "PUT "+path+suffix+"  ") }
	send(w.by("greenpeer", http.MethodGet, path, "", nil), "")
	send(w.by("greenpeer", http.MethodPost, path, "", fspiop.ParticipantsTypeIDPost{FSPID: "bluepeer"}), fspiop.CodeAddPartyInformation)
	send(w.by("greenpeer", http.MethodPost, path, "", fspiop.ParticipantsTypeIDPost{FSPID: "greenpeer"}), "")
	send(w.by("greenpeer", http.MethodGet, path, "", nil), "")
	send(w.by("bluepeer", http.MethodDelete, path, "", nil), "")
	send(w.by("greenpeer", http.MethodDelete, path, "", nil), "")
	send(w.by("greenpeer", http.MethodGet, path, "", nil), "")
	if answers("") != 3 || answers("/error") != 2 || w.saw("delivered", "switch>bluepeer", path+"/error") != 1 {
		t.Error(w.dump())
	}
	id := "b51ec534-ee48-4575-b6a9-ead2955b8069"
	mine, others := party("MSISDN", "222", ""), party("MSISDN", "333", "")
	mine.FSPID, others.FSPID = "greenpeer", "bluepeer"
	send(w.by("greenpeer", http.MethodPost, "/participants", "", fspiop.ParticipantsPost{RequestID: id, PartyList: []fspiop.PartyIDInfo{mine, others}}), "")
	if holder, known := w.book.holder(partyKey("MSISDN", "222", "")); !known || holder != "greenpeer" || w.saw("delivered", "PUT /participants/"+id) != 1 {
		t.Error(w.dump())
	}
	if _, known := w.book.holder(partyKey("MSISDN", "333", "")); known {
		t.Error("an FSP registered another's party")
	}
}

func TestWhereNobodyIs(t *testing.T) {
	w := newWorld(t, Options{})
	w.RegisterParty("MSISDN", "999", "", "nobody")
	for _, m := range []Message{
		w.by("greenpeer", http.MethodGet, "/parties/MSISDN/999", "", nil),
		w.by("greenpeer", http.MethodGet, "/quotes/b51ec534-ee48-4575-b6a9-ead2955b8069", "nobody", nil),
	} {
		if problem := w.Receive(m); problem != nil {
			t.Fatal(problem)
		}
		w.settle()
		if w.saw("delivered", "switch>greenpeer", m.Path+"/error") != 1 {
			t.Errorf("%s\n%s", m.Path, w.dump())
		}
	}
}
