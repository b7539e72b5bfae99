//go:build integration || slow

package payments_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAFlowWithoutLegsIsFinalOnlyIfItsPostingsAreRight(t *testing.T) {
	const eleven, one = `amount: {amount: "11.00", currency: "USD"}`, `{amount: "1.00", currency: "USD"}`
	with := func(task string, edits ...string) string { return strings.NewReplacer(edits...).Replace(task) }
	constant := func(task string) string { return with(task, `transactionId + ":`, `"`) }
	var (
		hold    = job("hold", "hold", `{tenant: tenantId, key: transactionId + ":hold", account: "green-1", amount: amount}`)
		credit  = job("credit", "credit", creditOf(`transactionId + ":credit"`, "amount"))
		book    = job("book", "book", `{tenant: tenantId, key: transactionId + ":book", holdKey: transactionId + ":hold", amount: amount}`)
		release = job("release", "release", `{tenant: tenantId, key: transactionId + ":release", holdKey: transactionId + ":hold"}`)
		fee     = job("extra", "credit", creditOf(`transactionId + ":fee"`, one))

		query = job("credit2", "status", `{tenant: payeeTenantId, operation: "credit", key: "credit"}`)

		holdWithFee   = with(hold, "amount: amount", eleven)
		bookWithFee   = with(book, "amount: amount", eleven)
		secondHold    = with(hold, `"hold"`, `"more"`, ":hold", ":more")
		creditAtPayer = with(credit, "payeeTenantId", "tenantId", "blue-1", "green-fees")
	)
	cases := []struct {
		name, want string
		nodes      []string
	}{
		{"a fee that is held and booked", "COMMITTED", []string{holdWithFee, credit, fee, bookWithFee}},
		{"a fee that is held but not booked", "IN_DOUBT", []string{holdWithFee, credit, fee, book}},
		{"constant keys for the first time", "COMMITTED", []string{constant(hold), constant(credit), constant(book)}},
		{"constant keys again", "IN_DOUBT", []string{constant(hold), constant(credit), constant(book)}},
		{"a constant credit key", "IN_DOUBT", []string{hold, constant(credit), book}},
		{"a constant credit key that is queried", "IN_DOUBT", []string{hold, constant(credit), query, book}},
		{"a credit at the wrong tenant", "IN_DOUBT", []string{hold, creditAtPayer, book}},
		{"a second hold", "IN_DOUBT", []string{hold, secondHold, credit, book}},
		{"a second hold in a payment that fails", "IN_DOUBT", []string{hold, secondHold, release}},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := startLegs(t, "flows: {payment-transfer: own}", "")
		for _, c := range cases {
			h.deployModels(process("own", "", c.nodes...))
			id := h.Begin(c.name, dev.TransferBody("10.00", "USD"))
			time.Sleep(2 * time.Second)
			if got := h.Show(id); got.TransferState != c.want && got.Code() != c.want {
				t.Errorf("%s: the payment is %s (%+v), want %s", c.name, got.TransferState, got.ErrorInformation, c.want)
			}
		}
	})
}

func TestLintDeployAndDoctorWarnOfAFlowWithoutLegs(t *testing.T) {
	file := filepath.Join(t.TempDir(), "own.bpmn")
	if err := os.WriteFile(file, process("own", "", job("credit", "credit", "{}")).Content, 0o600); err != nil {
		t.Fatal(err)
	}
	hubtest.Test(t, func(t *testing.T) {
		hub := dev.Start(t, "")
		for _, args := range [][]string{{"lint", file}, {"deploy", file, "--address", hub.Addresses.GRPC}, {"doctor"}} {
			time.Sleep(2 * time.Second) // The operations store catches up.
			_, out, errs := hub.Command(args...)
			if strings.Count(out+errs, "ams.credit with payhub.payment.deliver") != 1 {
				t.Errorf("payhub %s should warn once:\n%s%s", args[0], out, errs)
			}
		}
	})
}

func TestTheHoldCheckLeavesWrongPostingsToAnOperator(t *testing.T) {
	hold := func(id string) string {
		return job(id, "hold", `{tenant: tenantId, key: transactionId + ":`+id+`", account: "green-1", amount: amount}`)
	}
	credit := job("credit", "credit", creditOf(`transactionId + ":credit"`, "amount"))
	cases := []struct {
		name, want string
		nodes      []string
	}{
		{"one hold", "ABORTED", []string{hold("hold")}},
		{"a second hold", "IN_DOUBT", []string{hold("hold"), hold("more")}},
		{"a second hold and a paid payee", "IN_DOUBT", []string{hold("hold"), hold("more"), credit}},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := startLegs(t, "flows: {payment-transfer: own}", "")
		var ids []string
		for _, c := range cases {
			h.deployModels(process("own", "", c.nodes...))
			ids = append(ids, h.Begin(c.name, dev.TransferBody("10.00", "USD")))
		}
		time.Sleep(3 * time.Minute)
		for i, c := range cases {
			if got := h.Show(ids[i]); got.TransferState != c.want && got.Code() != c.want {
				t.Errorf("%s: the payment is %s (%+v), want %s", c.name, got.TransferState, got.ErrorInformation, c.want)
			}
		}
		act(t, h.Process, "transfers/"+ids[1]+"/decide", `{"decision":"rejected","reason":"the other hold is released"}`, "ada")
		time.Sleep(3 * time.Minute)
		if got := h.Show(ids[1]); got.TransferState != "ABORTED" {
			t.Errorf("after the decision the payment is %+v", got)
		}
	})
}
