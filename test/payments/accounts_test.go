//go:build integration || slow

package payments_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// shell returns a function that runs a command line against the hub, and checks its exit code and a part of what it prints.
func shell(t *testing.T, p *dev.Process) func(line string, code int, want string) string {
	return func(line string, code int, want string) string {
		t.Helper()
		r := dev.Run(t, []string{"PAYHUB_HTTP_ADDRESS=" + p.Addresses.HTTP, "PAYHUB_ADDRESS=" + p.Addresses.GRPC}, strings.Fields(line)...)
		if r.Code != code || !strings.Contains(strings.Join(strings.Fields(r.Out+r.Err), " "), want) {
			t.Fatalf("%s: exit code %d, want %d and %q in:\n%s%s", line, r.Code, code, want, r.Out, r.Err)
		}
		return r.Out
	}
}

const (
	openAda = "account open ada-1 --tenant bluebank --holder Ada --currency USD --alias MSISDN:27710100001 --reason new"
	fundAda = "account fund ada-1 --tenant bluebank --currency USD --reason cash "
	listAda = "account list --tenant bluebank"
)

func TestOperatorManagesLedgerAccounts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		run := shell(t, p)
		run(openAda, 0, "DONE")
		run(openAda, 0, "DONE")
		run(strings.Replace(openAda, "Ada", "Eve", 1), 1, "different details already exists")
		run(strings.Replace(openAda, "ada-1", "eve-1", 1), 1, "belongs to the account ada-1")
		run("account open eve-1 --tenant bluebank --holder Eve --currency USD --alias MSISDN:27710100002 --reason corrected", 0, "DONE")
		run(strings.Replace(openAda, "bluebank", "nobank", 1), 1, "no built-in ledger")
		run(fundAda+"--amount 100.00 --reference d-1 --by ann", 0, "DONE")
		run(fundAda+"--amount 100 --reference d-1 --by bob", 0, "DONE")
		run(fundAda+"--amount 200.00 --reference d-1", 1, "REFERENCE_CONFLICT")
		run(fundAda+"--amount=-1 --reference d-2", 1, "HTTP 400")
		run("account fund clearing:USD --tenant bluebank --currency USD --reason x --amount 1 --reference d-3", 1, "was not found")
		run(listAda+" --limit 1", 0, "ada-1 Ada OPEN 100.00 USD 0.00 MSISDN:27710100001 more: --after ada-1")

		pay := "transfer create --tenant bluebank --payer 27710100001 --payee " + dev.Payer + " --amount 1.00 --currency USD"
		run("account block ada-1 --tenant bluebank --reason fraud", 0, "DONE")
		run(pay+" --watch", 1, "ABORTED")
		run(fundAda+"--amount 5.00 --reference d-4", 1, "ACCOUNT_FROZEN")
		run("account unblock ada-1 --tenant bluebank --reason cleared", 0, "DONE")
		run(fundAda+"--amount 5.00 --reference d-4", 0, "DONE")

		id := strings.Fields(run(pay, 0, "accepted"))[1]
		testkit.Eventually(t, "the payment commits", func() bool { return strings.Contains(run("transfer show "+id, 0, id), "COMMITTED") })
		run("transfer show "+id+" --tenant greenbank", 1, "no such transfer")
		run(listAda, 0, "ada-1 Ada OPEN 104.00 USD")
		testkit.Contains(t, "ann", func() string { return run("action list --kind fund", 0, "") })
		p.CheckBooks()
	})
}

func TestLedgerAccountsAreForOperatorsOnly(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		data := t.TempDir()
		p := dev.StartCommand(t, data, "server", "--engine.data", data, "--hub.tenants", "bluebank", "--gateway.security.mode", "none")
		for _, route := range []string{"GET ", "POST ", "POST /ada-1/fund", "POST /ada-1/block", "POST /ada-1/unblock"} {
			method, below, _ := strings.Cut(route, " ")
			if a := p.Ask(method, "/api/v1/ledgers/bluebank/accounts"+below, ""); a.Status != http.StatusForbidden {
				t.Errorf("%s: %d %s", route, a.Status, a.Body)
			}
		}
	})
}

func TestBatchCommandsPayAFileOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		run, file := shell(t, p), filepath.Join(t.TempDir(), "wages.csv")
		rows := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n" +
			"1,MSISDN," + dev.Payer + ",MSISDN," + dev.Payee + ",2.50,USD\n2,MSISDN," + dev.Payer + ",MSISDN,27000000000,1.00,USD\n"
		if err := os.WriteFile(file, []byte(rows), 0o600); err != nil {
			t.Fatal(err)
		}
		out := run("batch create "+file+" --tenant greenbank --watch", 1, "COMPLETED, 1 of 2 paid, 1 failed")
		run("batch create "+file+" --tenant greenbank", 0, "not paid again")
		run("batch show "+strings.TrimSuffix(strings.Fields(out)[1], ":")+" --tenant greenbank", 0, "USD: 2.50 of 3.50 paid")
		if got := p.Money(); !strings.HasSuffix(got, "blue 2.50") {
			t.Errorf("the ledgers have %s", got)
		}
		for _, flag := range []string{"--open", "--open false", "--open=true", "--open --limit 1"} {
			run("inbox list "+flag, 0, "OUTCOME")
		}
	})
}

func TestDevRedeploysExportedFlowsOnSave(t *testing.T) {
	const flow, called, template = "payment-between-accounts", "payment-checks.bpmn", "payhub.payment.reserve.json"
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		export := func() dev.Result { return dev.Run(t, nil, "flow", "export", flow, "--dir", dir) }
		if r := export(); r.Code != 0 || !strings.Contains(r.Out, called) || !strings.Contains(r.Out, template) {
			t.Fatalf("%+v", r)
		}
		file := filepath.Join(dir, flow+".bpmn")
		model, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		save := func(content string) {
			if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		save(string(model) + "<!-- 1 -->")
		p := dev.Start(t, "", "--flows", dir)
		runs := func(version string) {
			t.Helper()
			p.AwaitEnd(p.Begin("on-"+version, dev.TransferBody("1.00", "USD")))
			testkit.Contains(t, " "+flow+" "+version+" COMPLETED", func() string {
				return strings.Join(strings.Fields(shell(t, p)("instance list", 0, "")), " ")
			})
		}
		runs("1") // the ready flow was replaced, not deployed first
		save("<broken")
		testkit.Contains(t, "flows not redeployed", p.Log)
		save(string(model) + "<!-- 2 -->")
		testkit.Contains(t, "flows redeployed", p.Log)
		runs("2")
		if r := export(); r.Code != 1 || !strings.Contains(r.Err, "exists with other content") {
			t.Errorf("an edited file was overwritten: %+v", r)
		}
	})
}

// Dev's seeded accounts are in USD.
func TestABatchInACurrencyWithoutDecimalsNeedsAccountsInIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		run := shell(t, p)
		run("account open ugx-1 --tenant greenbank --holder Ada --currency UGX --alias MSISDN:256700000001 --reason new", 0, "DONE")
		run("account open ugx-2 --tenant bluebank --holder Bob --currency UGX --alias MSISDN:256700000002 --reason new", 0, "DONE")
		run("account fund ugx-1 --tenant greenbank --currency UGX --amount 7000 --reference d-1 --reason cash", 0, "DONE")
		path := sendBatch(t, p, "ugx", "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n"+
			"1,msisdn,256700000001,msisdn,256700000002,5000.00,UGX\n2,msisdn,"+dev.Payer+",msisdn,"+dev.Payee+",5000.00,UGX\n")
		if s := awaitBatch(t, p, path, func(s batchSummary) bool { return s.Successful+s.Failed == 2 }); s.SuccessfulAmount != "5000" || s.Failed != 1 {
			t.Errorf("the batch: %+v", s)
		}
		if end, _ := p.AwaitEnd(p.Begin("usd-account", dev.TransferBody("5000", "UGX"))); end.Code() != "PayerCurrencyInvalid" {
			t.Errorf("a payment in UGX from an account in USD: %s %+v", end.TransferState, end.ErrorInformation)
		}
	})
}

func TestAPaymentWithinOneTenantNamesThatTenant(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		run := shell(t, dev.Start(t, ""))
		run(strings.Replace(openAda, "bluebank", "greenbank", 1), 0, "DONE")
		pay := "transfer create --payer " + dev.Payer + " --payee 27710100001 --amount 1.00 --currency USD --watch"
		run(pay, 1, "no party has this identifier at bluebank")
		run(pay+" --payee-fsp greenbank --id rent", 0, "greenbank after 27710100001: 1.00 USD")
		run("transfer show rent", 1, "not your own --id")
	})
}
