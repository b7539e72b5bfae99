package demo

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/platform/retry"
)

// holdPayroll uploads a payroll with one wrong number, and requests its payment. It returns the batch's id.
func holdPayroll(ctx context.Context, c *client) (string, error) {
	mistyped := sipho
	mistyped.phone = "27713804202"
	file := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier," +
		"payee_name,payee_dfsp_id,amount,currency\n"
	for i, row := range []order{
		{to: thandi, amount: "420.00"},
		{to: mistyped, amount: "385.50"},
		{to: naledi, amount: "510.00"},
		{to: baraka, amount: "298.75"},
		{to: lerato, amount: "460.00"},
	} {
		to := row.to
		file += fmt.Sprintf("E%d,msisdn,%s,msisdn,%s,%s,%s,%s,USD\n", i+1, estate.phone, to.phone, to.name, to.institution, row.amount)
	}
	var draft struct{ BatchID string }
	upload := object{"tenantId": greenbank, "fileName": "acacia-wages.csv", "content": []byte(file)}
	if err := c.send(ctx, ofOperator("/batches", "payroll", upload), &draft); err != nil {
		return "", err
	}
	approval := ofOperator("/batches/"+draft.BatchID+"/approve-new-rows", "pay-payroll", object{"reason": "this month's wages"})
	return draft.BatchID, c.send(ctx, approval, nil)
}

// misdirectDeposits leaves one deposit in suspense, and one of Amina's in Kofi's account. It returns the id of the second.
func misdirectDeposits(ctx context.Context, c *client) (string, error) {
	if _, err := c.deposit(ctx, "QK41D801", lerato.name, "gren-4", "75.25"); err != nil {
		return "", err
	}
	p, err := c.deposit(ctx, "QK41D802", amina.name, kofi.account, "150.00")
	return p.ID, err
}

// leaveDoubt makes a payout for which the bank reports another amount, and returns its id.
func leaveDoubt(ctx context.Context, c *client) (string, error) {
	p, err := c.start(ctx, "doubt", order{estate, silentHolder, "240.00", "Transport"}, 0)
	if err != nil {
		return "", err
	}
	if err := submit(ctx, c); err != nil {
		return "", err
	}
	result := object{"reference": payoutReference(p), "state": "mismatch", "reason": "the bank reports 204.00 USD"}
	if err := c.send(ctx, c.ofRail("results", bank, result), nil); err != nil {
		return "", err
	}
	_, err = await(ctx, c, "/v1/payments/"+p.ID, func(p payment) bool { return p.State != "RESERVED" })
	return p.ID, err
}

// submit sends the bank's submission at once, and records that the bank has it. Otherwise the submission would be in doubt too.
func submit(ctx context.Context, c *client) error {
	type list struct{ Items []struct{ ID, State string } }
	advance := func(from, verb string, body object, later ...string) error {
		found, err := await(ctx, c, "/api/v1/submissions", func(l list) bool {
			return len(l.Items) > 0 && (l.Items[0].State == from || slices.Contains(later, l.Items[0].State))
		})
		if err != nil || found.Items[0].State != from { // An interrupted start may have got further.
			return err
		}
		return c.act(ctx, "/submissions/"+greenbank+"/"+bank+"/"+found.Items[0].ID+"/"+verb, verb, body)
	}
	if err := advance("GATHERING", "seal", object{"reason": "the payout is urgent"}, "SEALED", "SENT", "RECEIVED", "IN_DOUBT"); err != nil {
		return err
	}
	isInFlight := func(err error) bool { return hasStatus(err, http.StatusConflict) }
	return retry.While(ctx, backoff, isInFlight, func() error {
		return advance("SENT", "decide", object{"decision": "received", "reason": "confirmed by phone"}, "RECEIVED", "IN_DOUBT")
	})
}

// leaveBreak reconciles a statement that has three payouts, and a charge that the hub does not know. It returns the break's id.
func leaveBreak(ctx context.Context, c *client) (string, error) {
	file, day := "Reference,Description,Debit,Credit,Currency\n", ""
	for i, amount := range []string{"132.00", "86.40", "57.10"} {
		p, err := c.pay(ctx, fmt.Sprint("supplier-", i), order{estate, supplier, amount, fmt.Sprint("Invoice ", 310+i)})
		if err != nil {
			return "", err
		}
		_, err = await(ctx, c, "/api/v1/transfers/"+p.ID, func(listed struct{ State string }) bool { return listed.State == "COMMITTED" })
		if err != nil {
			return "", err
		}
		file += fmt.Sprintf("%s,Payout,%s,,USD\n", p.receipt(), amount)
		day = p.CreatedAt.UTC().Format(time.DateOnly)
	}
	file += "CH2601,Monthly charge,2.50,,USD\n"
	statement := object{"name": suppliers + "-" + day + ".csv", "rail": suppliers, "content": []byte(file)}
	run := ofOperator("/reconciliations", "statement", object{"tenantId": greenbank, "date": day, "statement": statement})
	if err := c.send(ctx, run, nil); err != nil {
		return "", err
	}
	type list struct{ Items []struct{ ID string } }
	found, err := await(ctx, c, "/api/v1/breaks?source=statement&kind=missing-in-hub", func(l list) bool { return len(l.Items) > 0 })
	if err != nil {
		return "", err
	}
	return found.Items[0].ID, nil
}
