package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// row is a payment that greenbank makes to a customer of the toolkit, and how it must end.
type row struct {
	name   string
	idType string // of the payee
	id     string
	amount string
	abroad bool   // the amount is in shillings, and the payer's account in dollars: an exchange goes before the transfer
	state  string // transferState; "" = doubt: RESERVED with an errorInformation
	code   string // that errorInformation names, when it must
}

// payee of the toolkit that everything works for.
const goodPayee = "27713803912"

// rows are the hub rules of the toolkit: what it answers follows from the payee's id and the amount.
func rows() []row {
	list := []row{
		{name: "full success", id: goodPayee, amount: "100", state: "COMMITTED"},
		{name: "full success, with decimals", id: goodPayee, amount: "10.50", state: "COMMITTED"},
		{name: "transfer refused with 2000", id: goodPayee, amount: "13", state: "ABORTED", code: "2000"},
		{name: "no answer to the transfer", id: goodPayee, amount: "16", state: "ABORTED"},
	}
	for _, code := range []string{"3100", "2001", "3001", "4001", "5001", "5101", "5201"} {
		list = append(list, row{name: "look-up refused with " + code, idType: "ACCOUNT_ID", id: code, amount: "20", state: "ABORTED", code: code})
	}
	// The rule for 5101 answers with 3100.
	for _, r := range [][2]string{{"3100", "3100"}, {"5101", "3100"}, {"5201", "5201"}} {
		list = append(list, row{name: "transfer of " + r[0] + " refused", id: goodPayee, amount: r[0], state: "ABORTED", code: r[1]})
	}
	// This one is last because it is queried from then on, and a query's script can overwrite the variables of a quote's.
	return append(list, row{name: "wrong fulfilment", id: goodPayee, amount: "15"})
}

// exchanges are the rules for payments in another currency. An exchange that fails, or whose answer proves nothing, ends a payment before
// anything is held; the first row has none of that.
func exchanges() []row {
	list := []row{{name: "exchange, full success", id: goodPayee, amount: "100", abroad: true, state: "COMMITTED"}}
	for _, r := range [][2]string{{"13", "refused with 2000"}, {"15", "with wrong fulfilment"}, {"16", "not answered"}} {
		list = append(list, row{name: "exchange " + r[1], id: goodPayee, amount: r[0], abroad: true, state: "ABORTED"})
	}
	return list
}

// payer makes payments of greenbank.
type payer struct {
	*hub
	phase string
}

// transfer is what the payment API says about a payment.
type transfer struct {
	State    string          `json:"transferState"`
	Exchange json.RawMessage `json:"exchange"` // what the payer is shown, and agrees to
	Error    *struct {
		Code        string `json:"errorCode"`
		Description string `json:"errorDescription"`
	} `json:"errorInformation"`
}

// runPayer makes all payments and checks how each one ends, and what the payer's account says then.
func (s *suite) runPayer(ctx context.Context, h *hub, phase string, list []row) error {
	if err := configure(ctx, map[string]any{"CALLBACK_ENDPOINT": h.scheme + "greenbank"}); err != nil {
		return err
	}
	p := &payer{hub: h, phase: phase}
	if err := s.fund(ctx); err != nil {
		return err
	}
	before := account{Balance: 21_000_00}
	if err := h.awaitBalance(ctx, "greenbank", "green-1", before.Balance); err != nil {
		return err
	}
	failures, ids := make([]error, len(list)), make([]string, len(list))
	for i, r := range list { // one after the other: the toolkit's scripts share their variables
		ids[i], failures[i] = p.play(ctx, r, i)
	}
	for i, r := range list {
		verdict := "as it must"
		if failures[i] != nil {
			verdict, failures[i] = failures[i].Error(), fmt.Errorf("payer (%s), %s: %w", phase, r.name, failures[i])
		}
		fmt.Printf("ttk: payer  %-10s %-30s %s\n", phase, r.name, verdict)
	}
	return errors.Join(append(failures, p.books(ctx, list, ids, before))...)
}

// books compares the payer's account with the payments' states.
func (p *payer) books(ctx context.Context, list []row, ids []string, before account) error {
	var debited, held int64
	for i, r := range list {
		t, err := p.show(ctx, ids[i])
		if err != nil {
			return err
		}
		amount, err := cents(r.amount)
		switch {
		case err != nil:
			return err
		case t.State == "COMMITTED":
			debited += amount
		case t.State != "ABORTED":
			held += amount
		}
	}
	after, err := p.account(ctx, "greenbank", "green-1")
	if err != nil {
		return err
	}
	if before.Balance-after.Balance != debited || after.Held != held {
		return fmt.Errorf("payer (%s): the payments say %d cents debited and %d held, the account %d and %d", p.phase, debited, held, before.Balance-after.Balance, after.Held)
	}
	fmt.Printf("ttk: payer  %-10s the ledger says the same: %d cents debited, %d held for what is in doubt\n", p.phase, debited, held)
	return nil
}

// play makes one payment and waits until it is as it must be.
func (p *payer) play(ctx context.Context, r row, number int) (id string, err error) {
	if r.idType == "" {
		r.idType = "MSISDN"
	}
	payee := map[string]any{"partyIdType": r.idType, "partyIdentifier": r.id}
	if r.idType == "ACCOUNT_ID" {
		payee["fspId"] = "nonexistentpayeefsp" // The rules send their errors under this name, or under one of the switch.
	}
	currency := "USD"
	if r.abroad {
		currency = "KES"
	}
	body, err := json.Marshal(map[string]any{
		"payer":         map[string]any{"partyIdInfo": map[string]any{"partyIdType": "MSISDN", "partyIdentifier": "27710101999"}},
		"payee":         map[string]any{"partyIdInfo": payee},
		"amount":        map[string]any{"amount": r.amount, "currency": currency},
		"payerCurrency": "USD",
	})
	if err != nil {
		return "", err
	}
	header := http.Header{"Platform-Tenantid": {"greenbank"}, "X-Correlationid": {fmt.Sprintf("ttk-%s-%d", p.phase, number)}}
	status, text, err := call(ctx, http.MethodPost, p.http+"/channel/transfer", header, body)
	if err != nil || status != http.StatusOK {
		return "", fmt.Errorf("POST /channel/transfer answered %d %s %w", status, text, err)
	}
	var created struct {
		ID string `json:"transactionId"`
	}
	if err := json.Unmarshal(text, &created); err != nil {
		return "", err
	}
	var last transfer
	agreed := !r.abroad
	for end := time.Now().Add(90 * time.Second); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		if last, err = p.show(ctx, created.ID); err != nil {
			return created.ID, err
		}
		if !agreed && last.Exchange != nil {
			if err := p.agree(ctx, created.ID); err != nil {
				return created.ID, err
			}
			agreed = true
		}
		if done, err := r.judge(last); done {
			if !agreed {
				return created.ID, fmt.Errorf("ended %s before the payer was shown a rate", last)
			}
			return created.ID, err
		}
	}
	return created.ID, fmt.Errorf("still %s after 90 s", last)
}

// agree has the payer accept what an exchange costs.
func (p *payer) agree(ctx context.Context, id string) error {
	header := http.Header{"Platform-Tenantid": {"greenbank"}, "Content-Type": {"application/json"}}
	status, text, err := call(ctx, http.MethodPost, p.http+"/channel/transfer/"+id+"/consent", header, []byte(`{"accept":true}`))
	if err != nil || status != http.StatusOK {
		return fmt.Errorf("the consent to an exchange is answered %d %s %w", status, text, err)
	}
	return nil
}

// show asks for a payment.
func (p *payer) show(ctx context.Context, id string) (t transfer, err error) {
	_, text, err := call(ctx, http.MethodGet, p.http+"/channel/transfer/"+id, http.Header{"Platform-Tenantid": {"greenbank"}}, nil)
	if err != nil {
		return t, err
	}
	return t, json.Unmarshal(text, &t)
}

// judge says whether a payment has ended, and whether it may have so.
func (r row) judge(t transfer) (ended bool, err error) {
	doubt := t.State == "RESERVED" && t.Error != nil
	switch {
	case t.State != "COMMITTED" && t.State != "ABORTED" && !doubt:
		return false, nil
	case doubt && r.state != "":
		return false, nil // it may still clear up
	case r.state != "" && t.State != r.state, r.state == "" && !doubt:
		return true, fmt.Errorf("ended %s", t)
	case r.code != "" && (t.Error == nil || !strings.Contains(t.Error.Description, r.code)):
		return true, fmt.Errorf("ended %s without the code %s", t, r.code)
	}
	return true, nil
}

// String is a transfer in words.
func (t transfer) String() string {
	if t.Error == nil {
		return t.State
	}
	return t.State + " (" + t.Error.Code + ": " + t.Error.Description + ")"
}

// account is in cents.
type account struct{ Balance, Held int64 }

// awaitBalance waits for the credits that follow the toolkit's confirmations.
func (h *hub) awaitBalance(ctx context.Context, tenant, id string, want int64) error {
	var now account
	var failure error
	err := h.await(ctx, time.Minute, func() bool {
		now, failure = h.account(ctx, tenant, id)
		return now.Balance == want
	})
	if err != nil {
		return fmt.Errorf("account %s has %d cents, want %d: %w", id, now.Balance, want, cmp.Or(failure, err))
	}
	return nil
}

func (h *hub) account(ctx context.Context, tenant, id string) (account, error) {
	_, text, err := call(ctx, http.MethodGet, h.http+"/sim/ledgers/"+tenant+"/accounts", nil, nil)
	if err != nil {
		return account{}, err
	}
	var list struct {
		Accounts []struct{ Account, Balance, Held string }
	}
	if err := json.Unmarshal(text, &list); err != nil {
		return account{}, err
	}
	for _, a := range list.Accounts {
		if a.Account == id {
			balance, err := cents(a.Balance)
			held, err2 := cents(a.Held)
			return account{balance, held}, errors.Join(err, err2)
		}
	}
	return account{}, fmt.Errorf("%s has no account %s: %s", tenant, id, text)
}

// fund has the toolkit pay greenbank's customer, so that the largest amounts of the rules can be held.
func (s *suite) fund(ctx context.Context) error {
	r, err := s.runCollection(ctx, "p2p_happy_path.json", "greenbank", map[string]any{"toIdValue": "27710101999", "amount": "20000"})
	if err != nil {
		return err
	}
	if r.Runtime.Passed != r.Runtime.Total {
		return fmt.Errorf("the toolkit could not pay greenbank's customer: %d of %d assertions: %v", r.Runtime.Passed, r.Runtime.Total, r.failed("p2p_happy_path"))
	}
	return nil
}

// cents reads an amount of none or two decimal places.
func cents(decimal string) (int64, error) {
	whole, fraction, _ := strings.Cut(decimal, ".")
	return strconv.ParseInt(whole+(fraction + "00")[:2], 10, 64)
}
