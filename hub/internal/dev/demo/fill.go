package demo

import (
	"bytes"
	"context"
	"crypto/rand"
	_ "embed" // for the tariff
	"fmt"
	"mime/multipart"
	"net/http"
	"strings"
)

//go:embed tariff.dmn
var tariff []byte

// fill gives the hub its customers, their history, and the work for the visitor.
func fill(ctx context.Context, c *client) (left *work, err error) {
	for _, step := range []func(context.Context, *client) error{deployTariff, openAccounts, fundAccounts, payHistory, refund, bookReturn} {
		if err := step(ctx, c); err != nil {
			return nil, err
		}
	}
	left = &work{Version: 1}
	if left.Payroll, err = holdPayroll(ctx, c); err != nil {
		return nil, err
	}
	if left.Deposit, err = misdirectDeposits(ctx, c); err != nil {
		return nil, err
	}
	if left.Doubt, err = leaveDoubt(ctx, c); err != nil {
		return nil, err
	}
	left.Break, err = leaveBreak(ctx, c)
	return left, err
}

// subscribe points the demo's webhook at this start's address, which may differ from that of the last one.
func subscribe(ctx context.Context, c *client) error {
	var list struct{ Items []struct{ ID, URL string } }
	if err := c.send(ctx, bodiless(http.MethodGet, "/v1/webhooks"), &list); err != nil {
		return err
	}
	receiver, exists := c.origin+receiverPath, false
	for _, webhook := range list.Items {
		switch {
		case webhook.URL == receiver:
			exists = true
		case strings.HasSuffix(webhook.URL, receiverPath):
			if err := c.send(ctx, bodiless(http.MethodDelete, "/v1/webhooks/"+webhook.ID), nil); err != nil {
				return err
			}
		}
	}
	if exists {
		return nil
	}
	body := object{"url": receiver, "types": []string{"payment.committed", "payment.aborted", "payment.in_doubt"}}
	return c.send(ctx, ofClient(greenbank, "/v1/webhooks", rand.Text(), 0, body), nil)
}

func deployTariff(ctx context.Context, c *client) error {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, _ := form.CreateFormFile("resources", "tariff.dmn") // a buffer accepts every write
	_, _ = file.Write(tariff)
	_ = form.Close()
	header := map[string]string{"Content-Type": form.FormDataContentType()}
	return c.send(ctx, request{http.MethodPost, "/v2/deployments", header, body.Bytes()}, nil)
}

// act requests an operator's action that needs no approval, and waits until it is done.
func (c *client) act(ctx context.Context, path, key string, body object) error {
	type action struct {
		State  string
		Action struct{ ID string }
	}
	var a action
	err := c.send(ctx, ofOperator(path, key, body), &a)
	if err == nil && a.State == "RUNNING" {
		a, err = await(ctx, c, "/api/v1/actions/"+a.Action.ID, func(a action) bool { return a.State != "RUNNING" })
	}
	if err == nil && a.State != "DONE" {
		err = fmt.Errorf("the action %s of POST %s is %s", a.Action.ID, path, a.State)
	}
	return err
}

func openAccounts(ctx context.Context, c *client) error {
	for _, p := range customers {
		body := object{
			"reason": "a new customer", "account": p.account, "displayName": p.name, "currency": "USD",
			"aliases": []object{{"partyIdType": "MSISDN", "partyIdentifier": p.phone}, {"partyIdType": "ACCOUNT_ID", "partyIdentifier": p.account}},
		}
		if err := c.act(ctx, "/ledgers/"+p.institution+"/accounts", "open-"+p.account, body); err != nil {
			return err
		}
	}
	return nil
}

func fundAccounts(ctx context.Context, c *client) error {
	deposits := []struct {
		to     party
		amount string
	}{{amina, "640.00"}, {kofi, "415.50"}, {lerato, "280.00"}, {estate, "4200.00"}}
	for i, d := range deposits {
		if _, err := c.deposit(ctx, fmt.Sprintf("QK41D%d", 701+i), d.to.name, d.to.account, d.amount); err != nil {
			return err
		}
	}
	return nil
}

// payHistory starts payments of each kind. The last three fail or stay pending.
func payHistory(ctx context.Context, c *client) error {
	for i, o := range []order{
		{amina, thandi, "45.00", "Rent share"},
		{kofi, grocer, "18.40", "Groceries"},
		{lerato, sipho, "12.00", "Lunch"},
		{amina, wallet, "80.00", "For the family"},
		{wallet, grocer, "23.75", "Order 1041"},
		{kofi, naledi, "110.00", "School uniform"},
		{wallet, grocer, "9.90", "Order 1042"},
		{lerato, baraka, "5000.00", "Car"},
		{kofi, fullWallet, "35.00", "Loan repayment"},
		{amina, slowWallet, "27.50", "Seeds"},
	} {
		if _, err := c.start(ctx, fmt.Sprint("history-", i), o, 0); err != nil {
			return err
		}
	}
	return nil
}

func refund(ctx context.Context, c *client) error {
	p, err := c.pay(ctx, "refunded", order{lerato, grocer, "16.20", "Order 1043"})
	if err != nil {
		return err
	}
	return c.send(ctx, ofClient(greenbank, "/v1/payments/"+p.ID+"/refunds", "refund", 0, object{"description": "Out of stock"}), nil)
}

func bookReturn(ctx context.Context, c *client) error {
	p, err := c.pay(ctx, "returned", order{estate, wallet, "60.00", "Day wages"})
	if err != nil {
		return err
	}
	result := object{
		"reference": payoutReference(p), "state": "returned", "returnId": "RT2601", "reason": "the wallet is closed",
		"returnedAmount": object{"amount": "60.00", "currency": "USD"},
	}
	return c.send(ctx, c.ofRail("results", wallets, result), nil)
}

// payoutReference returns the reference that a rail gets with a payment's first payout.
func payoutReference(p payment) string { return strings.ReplaceAll(p.ID, "-", "") + "p00" }
